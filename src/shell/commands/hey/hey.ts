// hey: an HTTP load generator for URLs in the cluster, with the flags and report of github.com/rakyll/hey.

import { goSyntax, UsageError } from '../../../base/command/go-flags.ts';
import type { Clock } from '../../../base/env/clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import { sendPaced } from '../../../base/lib/http/load.ts';
import { type CommandContext, err, out, type ShellCommand } from '../../command.ts';
import { readOperand } from '../operands.ts';
import { heyFlags, type Options, parseOptions, usage } from './options.ts';
import { Report } from './report.ts';
import { Requester } from './requester.ts';
import { Targets } from './targets.ts';

export const hey: ShellCommand = async (args, run) => {
  try {
    await generateLoad(parseOptions(args), run);
    return run.signal?.aborted ? interruptedExitCode : 0;
  } catch (error) {
    if (run.signal?.aborted) return interruptedExitCode;
    if (error instanceof UsageError) {
      err(run, error.message ? `${error.message}\n\n${usage}` : usage);
      return error.exitCode;
    }
    err(run, `hey: ${messageOf(error)}\n`);
    return 1;
  }
};

async function generateLoad(options: Options, run: CommandContext): Promise<void> {
  const { io, signal = new AbortController().signal } = run;
  // The cluster's time may be paused or accelerated, while traffic and timers are not.
  const clock: Clock = {
    now: () => io.clock.timerNow?.() ?? monotonic(io.clock),
    after: (...args) => io.clock.after(...args),
  };
  for (const warning of options.warnings) err(run, `Warning: ${warning}\n`);
  const body = options.bodyFile ? await readOperand(options.bodyFile, run) : options.body;
  if (!body) throw new Error(`open ${options.bodyFile}: no such file or directory`);
  const targets = new Targets(io, options.url, options.headers.get('host'));
  await abortable(targets.resolve(options.url.origin), signal);

  const report = new Report(clock.now());
  const requesters = Array.from({ length: options.workers }, () => new Requester(clock, targets, { ...options, body }));
  await Promise.all(requesters.map((requester) => runWorker(requester, report, options, clock, signal)));
  out(run, options.csv ? report.csv() : report.summary(clock.now()));
  if (options.csv) err(run, report.problems());
}

/** A request in flight is dropped on Ctrl-C. */
async function runWorker(requester: Requester, report: Report, options: Options, clock: Clock, signal: AbortSignal) {
  await sendPaced(clock, options, signal, async () => {
    const result = await requester.send(signal);
    if (signal.aborted) return false;
    if (result.ok) report.add(result.value);
    else report.addError(result.error);
    return result.ok;
  });
  requester.close();
}
hey.tree = { use: 'hey URL', flags: heyFlags, ...goSyntax };
