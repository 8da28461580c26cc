// Takes one scenario as a learner who pastes the solution from its text.

import { timeoutSignal } from '../../src/env/clock.ts';
import type { Lesson, Step } from '../../src/lessons/format/format.ts';
import { ScenarioRun, type ScriptHost, type ScriptsView } from '../../src/lessons/killercoda/run.ts';
import { loginNode } from '../../src/lessons/killercoda/scenario.ts';
import type { ScriptResult } from '../../src/lessons/killercoda/scripts.ts';
import { codeOf, isShell, textOf } from '../../src/lessons/killercoda/text.ts';
import { startAddonCluster } from '../addons/support/index.ts';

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

/** The shell blocks and manifests from the first <details> on, or of the whole step. */
function solutionOf(step: Step): string[] {
  const text = textOf(step);
  return codeOf(text.slice(Math.max(0, text.indexOf('<details')))).flatMap((code) => {
    const isManifest = /^(\s|#.*\n|---)*apiVersion:/.test(code.text);
    if (isManifest) return [`kubectl apply -f - <<'END_OF_MANIFEST'\n${code.text}\nEND_OF_MANIFEST`];
    return isShell(code) || /^(cat|kubectl) /m.test(code.text) ? [code.text] : [];
  });
}

const summary = ({ problem, output }: ScriptResult) => `${problem} ${output.split('\n').at(-1)?.slice(0, 200)}`;

/** Resolves to a line that starts with "ok", or rejects with the cause. */
export async function takeScenario(
  { killercoda, cluster: config, steps }: Lesson,
  { nodes, log, solution }: Options,
): Promise<string> {
  if (!killercoda || !config) throw new Error('not a scenario');
  const cluster = await startAddonCluster({ addons: [], config, nodes });
  const io = Object.assign(cluster.io, { loginNode });
  const type = async (line: string, seconds: number) => {
    log(`$ ${line}`);
    const { stdout, stderr } = await cluster.sh(line, '', timeoutSignal(io.clock, seconds * 1000).signal);
    log(stdout + stderr);
  };
  let view: ScriptsView | undefined;
  const host: ScriptHost = {
    io: () => io,
    async type(line, hangup) {
      const { stdout, stderr } = await cluster.sh(line, '', hangup);
      log(`$ ${line}\n${stdout}${stderr}`);
    },
  };
  const run = new ScenarioRun(killercoda, host, undefined, (next) => {
    view = next;
  });
  const verify = async (step: number) => {
    await cluster.run(run.verify(step, 'task'));
    const result = view?.verdicts['task'] as ScriptResult;
    log(`--- verify: ${result.problem || 'passed'}\n${result.output}`);
    return result;
  };
  let verified = 0;
  let transcribed = false;
  try {
    for (const [at, step] of steps.entries()) {
      await cluster.run(run.enter(at));
      for (const failure of view?.failures ?? []) {
        log(failure.output);
        throw new Error(`set-up: ${summary(failure)}`);
      }
      if (!killercoda.steps[at]?.verify) {
        for (const { text, executes } of codeOf(textOf(step))) if (executes) await type(text, blockSeconds);
        continue;
      }
      let result = await verify(at);
      if (!result.problem) throw new Error(`"${step.title}" passes before its solution`);
      const own = solution(++verified);
      transcribed ||= own !== undefined;
      for (const block of own === undefined ? solutionOf(step) : [own]) await type(block, blockSeconds);
      for (const seconds of pauses) {
        await cluster.sleep(seconds * 1000);
        result = await verify(at);
        if (!result.problem) break;
      }
      if (result.problem) throw new Error(`after the solution: ${summary(result)}`);
    }
    return `ok, ${verified} verified${transcribed ? ', transcribed solution' : ''}`;
  } catch (error) {
    await type('kubectl get pods -A; kubectl get events -A --field-selector type=Warning', 10);
    throw error;
  } finally {
    run.close();
    await cluster.stop();
  }
}
