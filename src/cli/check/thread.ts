// Runs one lesson or exam task in a worker thread, which can be ended even if a script never yields.

import { Worker } from 'node:worker_threads';
import { realClock } from '../../base/env/scaled-clock.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Job, Message, Position, Result } from './job.ts';

/** `timeout` is in seconds, and starts again with each action. */
export async function runInThread(
  entry: URL,
  job: Job,
  timeout: number,
  onPosition: (position: Position) => void,
): Promise<Result> {
  const worker = new Worker(entry, { workerData: { check: job }, env: {}, stdout: true, stderr: true });
  worker.stdout.resume();
  worker.stderr.resume();
  const result: Result = { findings: [] };
  let position: Position = { file: 'lesson.md', line: 1 };
  let cancelTimeout = () => {};
  const problem = await new Promise<string | undefined>((end) => {
    const restartTimeout = () => {
      cancelTimeout();
      cancelTimeout = realClock.after(timeout * 1000, () => end(`no progress for ${timeout} s (--timeout)`));
    };
    restartTimeout();
    worker.on('error', (error) => end(`the check crashed: ${messageOf(error)}`));
    worker.on('exit', () => end('the check ended without a result'));
    worker.on('message', (message: Message) => {
      if ('done' in message) end(undefined);
      else if ('finding' in message) result.findings.push(message.finding);
      else if ('linuxNeed' in message) {
        result.linuxNeed ??= message.linuxNeed;
        if (job.stopsIfLinuxNeeded) end(undefined);
      } else {
        position = message.position;
        restartTimeout();
        onPosition(position);
      }
    });
  });
  cancelTimeout();
  await worker.removeAllListeners('message').terminate();
  if (problem) result.findings.push({ ...position, severity: 'error', problem, notes: [] });
  return result;
}
