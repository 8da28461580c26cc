// Explains a failed command that is not a request: by the objects that it names, or else with its error output.

import { messageOf } from '../../../base/lib/errors.ts';
import { conclude, onlyOutput } from '../../../explain/causes/render.ts';
import { diagnoseControlPlane } from '../../../explain/diagnose/control-plane.ts';
import { abbreviate } from '../../../explain/request/abbreviate.ts';
import { findExplained } from '../../../explain/request/explained-error.ts';
import type { Step } from '../../../explain/request/model.ts';
import { explainObjects } from '../../../explain/request/named-objects.ts';
import type { CommandContext } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { unsupportedReason } from '../unsupported.ts';
import { explainContainerCommand } from './containers.ts';
import type { CommandAnalysis, ExplainedRequest } from './explained-request.ts';
import { type FailedCommand, programOf } from './failed-commands.ts';
import { apiErrorIn, explainKubectl, explainRejection, refusalIn } from './kubectl-failure.ts';
import { liveReader } from './reader.ts';

const containerClients = ['docker', 'podman', 'docker-compose'];
const packageTool = /^(?:apt|apt-\w+|dpkg)$/;
const notFoundExitCode = 127;
const maxErrorLines = 8;
const maxLineLength = 400;
const maxTitleWords = 5;
const terminalControl = /\x1b\[[\d;?]*[A-Za-z]/g;
/** A flag, an assignment or a URL may hold a secret. */
const plainWord = /^[\w./][\w./-]*$/;

/** The command up to its first word that may hold a secret. */
function titleOf({ words: [program = '', ...args], detail, attempt }: FailedCommand): string {
  // A tool's operands may be tokens or values.
  if (detail?.from === 'tool' && attempt) return attempt;
  const [flag = '', , ...afterFlag] = args;
  const words = /^(?:-n|--namespace)$/.test(flag) ? afterFlag : args;
  const end = words.findIndex((word) => !plainWord.test(word));
  return [program, ...words.slice(0, end < 0 ? undefined : end)].slice(0, maxTitleWords).join(' ');
}

function outputOf({ detail, errors }: FailedCommand): string {
  if (detail?.from === 'tool') return messageOf(detail.error);
  return detail?.from === 'container' ? detail.output : errors;
}

function errorSteps(failed: FailedCommand): Step[] {
  const { detail, code } = failed;
  const lines = outputOf(failed).replace(terminalControl, '').match(/\S.*/g) ?? [`exit status ${code}`];
  const shown = lines.slice(-maxErrorLines).map((line) => abbreviate(line, maxLineLength));
  const firstError = shown.findIndex((line) => /^(?:\S+: )?(?:error|fatal|E:)/i.test(line));
  const failedAt = firstError < 0 && detail?.from !== 'tool' ? shown.length - 1 : Math.max(firstError, 0);
  return shown.map((text, i) => ({ layer: 'tool', text, failed: i === failedAt }));
}

async function causeOf(failed: FailedCommand, run: CommandContext): Promise<CommandAnalysis | undefined> {
  const { detail } = failed;
  const reader = liveReader(run.io);
  if (detail?.from === 'wait') return explainObjects(reader, detail.objects);
  if (detail?.from === 'tool') {
    const explained = await findExplained(detail.error)?.explain(reader);
    return explained ?? (detail.blamesOutage ? diagnoseControlPlane(reader) : undefined);
  }
  const program = programOf(failed);
  if (program === 'kubectl') return explainKubectl(failed, run);
  return containerClients.includes(program) ? explainContainerCommand(failed, run) : explainRejection(failed, run);
}

/** The errors of cluster tools count as diagnoses in themselves, and scripts rely on the exit code that goes with one. */
function isClusterError(failed: FailedCommand): boolean {
  const program = programOf(failed);
  if (program === 'kubectl') return Boolean(refusalIn(failed) ?? apiErrorIn(failed));
  const isUnsupported = failed.code === notFoundExitCode && unsupportedReason(program) !== undefined;
  return failed.detail?.from === 'tool' || packageTool.test(program) || isUnsupported;
}

async function unexplained(failed: FailedCommand, run: CommandContext): Promise<CommandAnalysis> {
  const outage = await diagnoseControlPlane(liveReader(run.io));
  return {
    sentence: `The command exited with code ${failed.code}.`,
    conclusion: onlyOutput,
    facts: outage ? [conclude(outage).sentence] : [],
    isUnexplained: !isClusterError(failed),
  };
}

export async function explainCommand(failed: FailedCommand, run: CommandContext): Promise<ExplainedRequest> {
  const found = (await causeOf(failed, run)) ?? (await unexplained(failed, run));
  const { steps = errorSteps(failed), inconclusive, isUnexplained, ...cause } = found;
  return {
    request: { command: titleOf(failed) },
    invocation: { words: failed.words, readFile: (path) => filesIn(run.state, run.io.files).read(path) },
    why: { ...cause, state: inconclusive ? 'unknown' : 'failed', steps },
    isUnexplained,
  };
}
