// Prints what `why` found, as text, as JSON or as a Markdown report.

import type { Flags } from '../../../base/command/flags.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { conclude } from '../../../explain/causes/render.ts';
import { type KubeObject, keyOf } from '../../../explain/cluster-reader.ts';
import { explainApiOutage } from '../../../explain/diagnose/control-plane.ts';
import { explain } from '../../../explain/diagnose/diagnose.ts';
import { joinSentences } from '../../../explain/explanation.ts';
import { redact, withoutCredentials } from '../../../explain/masking/redact.ts';
import { type Resource, resources } from '../../../kubernetes/api/resources.ts';
import { type CommandContext, err, out, stdoutIsTty } from '../../command.ts';
import type { ExplainedContainer } from './containers.ts';
import type { ExplainedRequest } from './explained-request.ts';
import type { TerminalSize } from './layout.ts';
import { liveReader } from './reader.ts';
import { format, toReport } from './report.ts';
import { formatRequest, toRequestReport } from './request-report.ts';

const restartWarning =
  'Warning: the nodes are restarting after a reload, so the status below may be out of date. Try again shortly.\n';

const loadMarkdown = () => loadModule(() => import('./markdown-report.ts'));

function write(text: string, run: CommandContext): number {
  run.signal?.throwIfAborted();
  if (run.io.nodeRestart?.isConfirmed) err(run, restartWarning);
  out(run, text);
  return 0;
}

type Format<Report> = (report: Report, terminal?: TerminalSize) => string;

function print<Report>(report: Report, asText: Format<Report>, flags: Flags, run: CommandContext): number {
  const isJson = flags.string('output') === 'json';
  const terminal = stdoutIsTty(run) ? run.io.tty : undefined;
  return write(isJson ? `${JSON.stringify(report, null, 2)}\n` : asText(report, terminal), run);
}

export async function printObject(object: KubeObject, flags: Flags, run: CommandContext): Promise<number> {
  if (flags.bool('report')) {
    const { reportOnObject } = await loadMarkdown();
    return write(await reportOnObject(keyOf(object), run), run);
  }
  const diagnosis = await explain(liveReader(run.io), keyOf(object));
  return print(toReport(object, diagnosis, run.io.clock.now()), format, flags, run);
}

export async function printContainer({ key, explanation }: ExplainedContainer, flags: Flags, run: CommandContext) {
  if (flags.bool('report')) {
    const { reportOn } = await loadMarkdown();
    return write(await reportOn({ title: `${key.kind} ${key.name}`, why: explanation, subject: key }, run), run);
  }
  const object = { kind: key.kind, metadata: { name: key.name } };
  return print(toReport(object, withoutCredentials(conclude(explanation)), run.io.clock.now()), format, flags, run);
}

async function requestReportOf(explained: ExplainedRequest, { io }: CommandContext) {
  const { ageSeconds } = explained;
  const { request, why } = await redact(liveReader(io), { request: explained.request, why: conclude(explained.why) });
  return { ...toRequestReport(request, why, io.clock.now()), ageSeconds };
}

export async function printRequest(explained: ExplainedRequest, flags: Flags, run: CommandContext): Promise<number> {
  if (flags.bool('report')) {
    const { reportOnRequest } = await loadMarkdown();
    return write(await reportOnRequest(explained, flags.list('header'), run), run);
  }
  return print(await requestReportOf(explained, run), formatRequest, flags, run);
}

/** For a failed command without a diagnosis. Only a report goes to stdout, since someone else may find the cause in it. */
export async function reportUnexplained(explained: ExplainedRequest, flags: Flags, run: CommandContext) {
  if (flags.bool('report')) {
    await printRequest(explained, flags, run);
  } else {
    err(run, formatRequest(await requestReportOf(explained, run)));
  }
  return 2;
}

/** For a request whose pod or Service could not be read. If the API server is down, it explains that outage. */
export async function reportUnsent(
  request: ExplainedRequest['request'],
  flags: Flags,
  run: CommandContext,
): Promise<number> {
  const outage = await explainApiOutage(liveReader(run.io));
  if (outage) {
    const sentence = joinSentences('No request was sent.', outage.sentence);
    await printRequest({ request, why: { ...outage, state: 'unknown', sentence, steps: [] } }, flags, run);
  }
  return 1;
}

/** Discovery needs the API server. */
function builtInKind(word: string): string | undefined {
  const namesOf = ({ kind, plural, shortNames }: Resource) => [kind.toLowerCase(), plural, ...shortNames];
  return resources.find((each) => namesOf(each).includes(word.toLowerCase()))?.kind;
}

/** For an object that could not be read. If the API server is down, it explains that outage. */
export async function reportUnread(target: string, flags: Flags, run: CommandContext): Promise<number> {
  const outage = await explainApiOutage(liveReader(run.io));
  if (!outage) return 1;
  const why = { ...outage, sentence: joinSentences('It cannot be read.', outage.sentence) };
  if (flags.bool('report')) {
    const { reportOn } = await loadMarkdown();
    write(await reportOn({ title: target, why: { ...why, state: 'unknown' } }, run), run);
  } else {
    const [word = '', name] = target.split('/');
    const kind = builtInKind(word) ?? word;
    const object = { kind, metadata: { name, namespace: flags.string('namespace') || undefined } };
    print(
      { ...toReport(object, withoutCredentials(conclude(why)), run.io.clock.now()), state: 'unknown' },
      format,
      flags,
      run,
    );
  }
  return 1;
}
