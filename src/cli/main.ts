#!/usr/bin/env node
// The entry point of the `drydock` command. Each subcommand is loaded on demand.

import { isMainThread, workerData } from 'node:worker_threads';
import { version } from '../lib/version.ts';
import { helpFor } from './help.ts';

type Command = (args: string[], entry: URL) => Promise<void> | void;

const commands = new Map<string, () => Promise<Command>>([
  ['page', async () => (await import('./page.ts')).servePage],
  ['up', async () => (await import('./up.ts')).up],
  ['down', async () => (await import('./down.ts')).down],
  ['init', async () => (await import('./init.ts')).initCourse],
  ['check', async () => (await import('./check.ts')).checkCourse],
  ['export', async () => (await import('./export.ts')).exportSite],
  ['class', async () => (await import('./class.ts')).serveClass],
  ['grade', async () => (await import('./grade.ts')).gradeFiles],
  ['starter', async () => (await import('./starter.ts')).writeStarter],
  ['whatif', async () => (await import('./whatif.ts')).whatIf],
  ['agent', async () => (await import('./agent.ts')).runAgent],
  ['pair', async () => (await import('./pair.ts')).pair],
  ['serve', async () => (await import('./serve.ts')).serve],
  ['etcd', async () => (await import('./etcd.ts')).runEtcd],
]);

async function main(args: string[]): Promise<void> {
  const [first = ''] = args;
  const named = first !== '' && !first.startsWith('-');
  if (first === 'help') return console.log(helpFor(args[1] ?? ''));
  const load = commands.get(named ? first : 'page');
  if (!load) throw new Error(`unknown command "${first}": see drydock --help`);
  if (args.includes('--help') || args.includes('-h')) return console.log(helpFor(first));
  if (args.includes('--version')) return console.log(version);
  const command = await load();
  await command(named ? args.slice(1) : args, new URL(import.meta.url));
}

// Worker threads also start here, so that no bundle needs a second entry point.
if (workerData?.check) await (await import('./check/worker.ts')).runJob(workerData.check);
else if (workerData?.whatif) (await import('./whatif-worker.ts')).exposeSimulator(workerData.whatif);
else if (!isMainThread) await (await import('./grade-worker.ts')).exposeRunner();
else
  await main(process.argv.slice(2)).catch((error: unknown) => {
    process.stderr.write(`drydock: ${error instanceof Error ? error.message : error}\n`);
    process.exit(1);
  });
