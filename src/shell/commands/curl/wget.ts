// wget, implemented as calls of curl.

import { Flags, flagList } from '../../../base/command/flags.ts';
import { sleep } from '../../../base/env/clock.ts';
import { concat } from '../../../base/lib/encoding/bytes.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import { type CommandContext, err, out, type ShellCommand, stdoutIsTty, warnIgnored } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { describeFailure } from '../why/failed-commands.ts';
import { curl } from './curl.ts';
import { usage } from './options.ts';
import { ambiguousUrl } from './urls.ts';

const wgetFlags = flagList(`q|quiet O|output-document= T|timeout= header= no-check-certificate ca-certificate=
  certificate= private-key= t|tries= U|user-agent= P|directory-prefix= retry-connrefused h|help`);
const curlEquivalents = {
  timeout: '-m',
  header: '-H',
  'user-agent': '-A',
  'ca-certificate': '--cacert',
  certificate: '--cert',
  'private-key': '--key',
};

/** curl's exit codes for a truncated body, a timeout, an empty reply and a reset. */
const transientCodes = [18, 28, 52, 56];
const refusedCode = 7;
const usageCode = 2;
const maxBackoffSeconds = 10;
const lastPathSegment = /[^/]\/([^/?]+)$/;

function triesOf(flags: Flags, run: CommandContext): number {
  const text = flags.string('tries') || (flags.bool('retry-connrefused') ? '20' : '1');
  // Both 0 and inf mean no limit.
  if (/^(\d+|inf)$/.test(text)) return Number(text) || Number.POSITIVE_INFINITY;
  warnIgnored('wget', `--tries=${text}`, run);
  return 1;
}

/** wget saves a second download as NAME.1, which keeps any edits of the first. */
async function unusedName(name: string, { state, io }: CommandContext): Promise<string> {
  let unused = name;
  for (let i = 1; await filesIn(state, io.files).stat(unused); i++) unused = `${name}.${i}`;
  return unused;
}

/** Retries with wget's linear backoff, unless part of the body has already been printed. */
async function download(curlArgs: string[], flags: Flags, run: CommandContext): Promise<number> {
  const tries = triesOf(flags, run);
  let hasPrinted = false;
  const outputs = new Map(run.outputs).set(1, (data) => {
    hasPrinted = true;
    return run.outputs.get(1)?.(data);
  });
  for (let attempt = 1; ; attempt++) {
    const code = await curl(curlArgs, { ...run, outputs });
    const isTransient = transientCodes.includes(code) || (code === refusedCode && flags.bool('retry-connrefused'));
    if (!isTransient || hasPrinted || attempt >= tries) return code;
    if (!flags.bool('quiet')) err(run, 'Retrying.\n\n');
    await sleep(run.io.clock, Math.min(attempt, maxBackoffSeconds) * 1000, run.signal).catch(() => {});
    if (run.signal?.aborted) return interruptedExitCode;
  }
}

async function fileFor(url: string, flags: Flags, run: CommandContext): Promise<string> {
  const prefix = flags.string('directory-prefix');
  const folder = prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`;
  const remoteName = lastPathSegment.exec(url)?.[1] ?? 'index.html';
  return flags.string('output-document') || unusedName(folder + remoteName, run);
}

/** The name "-" is standard output. */
async function save(url: string, name: string, flags: Flags, run: CommandContext): Promise<number> {
  const options = Object.entries(curlEquivalents).flatMap(([own, option]) =>
    flags.list(own).flatMap((value) => [option, value]),
  );
  if (flags.bool('no-check-certificate')) options.push('-k');
  // -P creates its directory, but -O does not.
  if (!flags.string('output-document')) options.push('--create-dirs');
  const code = await download(['-sSfLg', ...options, '-o', name, '--url', url], flags, run);
  if (code === 0 && name !== '-' && stdoutIsTty(run) && !flags.bool('quiet')) err(run, `'${name}' saved\n`);
  return code;
}

/** Unlike curl, it fails if any download does, and -O collects all of them. */
async function saveAll(urls: string[], flags: Flags, run: CommandContext): Promise<number> {
  const files = filesIn(run.state, run.io.files);
  const collects = urls.length > 1 && !['', '-', '/dev/null'].includes(flags.string('output-document'));
  const parts: Uint8Array[] = [];
  let failure = { code: 0, detail: run.command?.detail };
  for (const url of urls) {
    const name = await fileFor(url, flags, run);
    const code = await save(url, name, flags, run);
    if (code === interruptedExitCode) return code;
    if (code !== 0) failure = { code, detail: run.command?.detail };
    if (code !== 0 || !collects) continue;
    parts.push((await files.read(name)) ?? new Uint8Array());
    await files.write(name, concat(parts));
  }
  describeFailure(run, failure.detail);
  return failure.code;
}

export const wget: ShellCommand = async (args, run) => {
  const flags = new Flags(wgetFlags);
  const urls = flags.parse(args, { style: 'getopt', onError: ({ flag }) => warnIgnored('wget', flag, run) }).args;
  if (flags.bool('help')) {
    out(run, usage('wget', wgetFlags));
    return 0;
  }
  const problem = urls.length === 0 ? 'missing URL' : ambiguousUrl(args, wgetFlags);
  if (!problem) return saveAll(urls, flags, run);
  err(run, `wget: ${problem}\n`);
  return usageCode;
};
wget.tree = { use: 'wget URL', style: 'getopt', flags: wgetFlags };
