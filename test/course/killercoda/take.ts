// Takes one scenario as a learner who pastes the solution from its text.

import { timeoutSignal } from '../../../src/base/env/clock.ts';
import { messageOf } from '../../../src/base/lib/errors.ts';
import type { Pod } from '../../../src/kubernetes/api/generated/types.ts';
import type { Lesson } from '../../../src/lessons/format/format.ts';
import { ScenarioRun, type ScriptHost, type ScriptsView } from '../../../src/lessons/killercoda/run.ts';
import { loginNode } from '../../../src/lessons/killercoda/scenario.ts';
import type { ScriptIo, ScriptResult } from '../../../src/lessons/killercoda/scripts.ts';
import { startAddonCluster } from '../../integration/support/index.ts';
import { commandsOf, solutionOf } from './solution.ts';
import { notStarted, type Verdict } from './verdict.ts';

interface Options {
  nodes: 'hollow' | 'linux';
  log(text: string): void;
  /** Replaces the commands in the text, for the step with the nth verify script. */
  solution(number: number): string | undefined;
}

/** Ctrl-C is pressed after this, for commands that watch or follow. */
const blockSeconds = 90;
/** Seconds before each verification of a solution, while pods start. */
const pauses = [3, 10, 25];
const settleSeconds = 120;

/** Their exit code is an answer, or repeats that of a command inside them. */
const isNoFailure =
  /^((test|\[|[ef]?grep|false|which|type|command -v|hash|diff|cmp|read|let|pgrep|pidof|source|\.)(\s|$)|\w+="?(\$\(|`))/;

/** Before `&&`, these ask whether something exists. */
const isGuard = /^(kubectl( \S+)* get|helm status|ls|stat|id)\s/;

const summary = ({ problem, output }: ScriptResult) => `${problem} ${output.split('\n').at(-1)?.slice(0, 200)}`.trim();

function isStarting({ spec, status }: Pod): boolean {
  if (!spec.nodeName || /Succeeded|Failed/.test(status?.phase ?? '')) return false;
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  if (containers.some(({ state, restartCount }) => restartCount || /Err|BackOff/.test(state?.waiting?.reason ?? '')))
    return false;
  return !status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
}

export async function takeScenario(
  { killercoda, cluster: config, steps }: Lesson,
  { nodes, log, solution }: Options,
): Promise<Verdict> {
  if (!killercoda || !config) throw new Error('not a scenario');
  const cluster = await startAddonCluster({ addons: [], config, nodes });
  const io: ScriptIo = Object.assign(cluster.io, { loginNode, inScenario: true });
  const type = async (line: string, signal = timeoutSignal(io.clock, blockSeconds * 1000).signal) => {
    log(`$ ${line}`);
    const { code, stdout, stderr } = await cluster.sh(line, '', signal);
    log(stdout + stderr);
    return code;
  };
  let view: ScriptsView | undefined;
  const host: ScriptHost = {
    io: () => io,
    type,
    onScriptEnd: ({ name }, { output }) => output && log(`--- output of ${name}\n${output}`),
  };
  const run = new ScenarioRun(killercoda, host, undefined, (next) => {
    // A foreground script often waits for the background script that has just failed.
    if (next.failures.length > 0 && !view?.failures.length) io.clock.after(5000, () => run.stop());
    view = next;
  });
  const verdict = notStarted();

  async function setUp(step: number): Promise<void> {
    verdict.setUp = 'failed';
    const failed = new Map<string, number>();
    // A command that is retried counts by its last exit code.
    io.onExit = (command, code, isChained) => {
      const isTest = isNoFailure.test(command) || (isChained && isGuard.test(command));
      if (code && !isTest) failed.set(command, code);
      else failed.delete(command);
    };
    await cluster.run(run.enter(step));
    io.onExit = undefined;
    for (const [command, code] of failed)
      if (!command.startsWith('bash /tmp/scenario/'))
        verdict.failedCommands.push(`${command.replace(/\s+/g, ' ').slice(0, 120)} (exit code ${code})`);
    const failures = view?.failures ?? [];
    if (failures.length > 0) throw new Error(failures.map(summary).join('\n  '));
    verdict.setUp = 'finished';
    // Otherwise a readiness check would fail at first, and count as solved.
    await cluster
      .eventually(async () => {
        const { items } = await cluster.get<{ items: Pod[] }>('/api/v1/pods');
        return !items.some(isStarting);
      }, settleSeconds * 1000)
      .catch(() => log('--- some pods are still not ready'));
  }

  async function verify(step: number): Promise<ScriptResult> {
    await cluster.run(run.verify(step, 'task'));
    const result = view?.verdicts['task'] as ScriptResult;
    log(`--- verify: ${result.problem || 'passed'}\n${result.output}`);
    return result;
  }

  try {
    let number = 0;
    for (const [at, step] of steps.entries()) {
      log(`=== ${step.title}`);
      await setUp(at);
      if (!killercoda.steps[at]?.verify) {
        for (const block of commandsOf(step)) await type(block);
        continue;
      }
      let result = await verify(at);
      const passesAtOnce = !result.problem;
      const own = solution(++number);
      verdict.transcribed ||= own !== undefined;
      // Later steps may need these commands even if the check does not.
      for (const block of own === undefined ? solutionOf(step) : [own]) await type(block);
      for (const seconds of passesAtOnce ? [] : pauses) {
        await cluster.sleep(seconds * 1000);
        result = await verify(at);
        if (!result.problem) break;
      }
      if (result.problem) throw new Error(`"${step.title}", after its solution: ${summary(result)}`);
      if (passesAtOnce) verdict.passedAtOnce.push(`${killercoda.steps[at].verify.name} of "${step.title}"`);
      else verdict.verified++;
    }
  } catch (error) {
    verdict.problem = messageOf(error);
    await type('kubectl get pods -A; kubectl get events -A --field-selector type=Warning');
  } finally {
    run.close();
    await cluster.stop();
  }
  return verdict;
}
