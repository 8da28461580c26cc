// Explains a failed build from its output, which has the format of BuildKit's plain progress.

import { joinPath } from '../../base/files/path.ts';
import { fileCauses } from '../diagnose/containers/file-causes.ts';
import { processCauses } from '../diagnose/containers/process-causes.ts';
import { isExecDenied, missingCommand } from '../diagnose/containers/runtime-error.ts';
import { errorLines } from '../evidence/error-lines.ts';
import { code, joinSentences } from '../explanation.ts';
import { record } from '../observation.ts';
import type { Analysis } from '../request/model.ts';
import { causesOf } from '../rules/rule.ts';
import { dockerCauses } from './container-causes.ts';
import type { DockerReader, DockerRule } from './reader.ts';

export interface FailedBuild {
  /** The builder's error. */
  message: string;
  instruction: string;
  /** The absolute path of its context, if it is known. */
  context: string | undefined;
  /** These two are those of the failing step's command, if it ran. */
  exitCode: string | undefined;
  printed: string[];
}

const summaryLine = /^ERROR: failed to solve: (?<message>.*)/m;
const markedLine = /^ *(?<number>\d+) \| >>> (?<instruction>.*)/m;
/** "#5 0.312 text": a step's number, the seconds since it began, and a line that its command printed. */
const outputLine = /^#(?<step>\d+) \d+\.\d+ (?<text>.*\S.*)/gm;
const failedProcess = /did not complete successfully: exit code: (?<exitCode>\d+)/;
const missingSource = /failed to calculate checksum.*"(?<path>\/.*)": not found/;
const errorWord = /\berr(?:or)?\b|^E: |fatal|not found|no such|denied|can't|cannot/i;

/** What the command of the last step printed. */
function stepOutput(output: string): string[] {
  const lastStep = output.match(/^#\d+ /gm)?.at(-1);
  const lines = [...output.matchAll(outputLine)].filter(({ groups }) => `#${groups?.step} ` === lastStep);
  return lines.map(({ groups }) => groups?.text?.trim() ?? '');
}

export const missingCopySource: DockerRule<'failedBuild'> = async (reader, { message, instruction, context }) => {
  const path = missingSource.exec(message)?.groups?.path?.slice(1);
  if (path === undefined) return undefined;
  if (instruction.includes('--from')) return dockerCauses.copySourceNotInStage({ path });
  const exists = context && (await reader.fileExists(`${context}/${path}`));
  if (!exists) return dockerCauses.copySourceNotInContext({ path, context });
  const ignoreFile = joinPath(context, '.dockerignore');
  const patterns = await reader.readFile(ignoreFile);
  if (patterns === undefined) return undefined;
  return dockerCauses.copySourceIgnored({ path, evidence: [record(undefined, `${ignoreFile}:\n${patterns}`)] });
};

export const unusableBuildProgram: DockerRule<'failedBuild'> = (_, { message, exitCode, printed }) => {
  const output = printed.join('\n');
  const isDenied =
    exitCode === '126' ? /permission denied/i.test(output) : message.includes('OCI runtime') && isExecDenied(message);
  if (isDenied) return processCauses.commandNotExecutable({ program: undefined, mount: undefined });
  const program = exitCode === '127' && missingCommand(output);
  return program ? fileCauses.programNotOnPath({ program }) : undefined;
};

/** Undefined unless the output is that of a failed build. */
export async function explainBuild(
  reader: DockerReader,
  output: string,
  context: string | undefined,
): Promise<Analysis | undefined> {
  const message = summaryLine.exec(output)?.groups?.message;
  if (!message) return undefined;
  const { number, instruction = '' } = markedLine.exec(output)?.groups ?? {};
  const exitCode = failedProcess.exec(message)?.groups?.exitCode;
  const printed = exitCode ? stepOutput(output) : [];
  const causes = await causesOf(reader, 'failedBuild', { message, instruction, context, exitCode, printed });
  if (causes.length === 0 && !exitCode) causes.push(dockerCauses.dockerReported({ message }));

  const excerpt = errorLines(printed.map((text) => ({ text }))).map(({ text }) => text);
  const shown = excerpt.length > 0 ? ['The step printed:', ...excerpt] : ['The builder reported:', message];
  const error = record(undefined, shown.join('\n'));
  const line = printed.find((each) => errorWord.test(each)) ?? printed.at(-1);
  const sentence = joinSentences(
    `The build failed${number ? ` in line ${number} of the Dockerfile, ${code(instruction.trim())}` : ''}.`,
    exitCode && `Its command exited with code ${exitCode}${line ? `, and printed ${code(line)}` : ''}.`,
  );
  const findings = causes.map((each) => ({ ...each, evidence: [error, ...each.evidence] }));
  return { sentence, findings, observations: [error] };
}
