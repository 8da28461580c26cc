// The subcommands that need the built page. Import it as "#page-commands", for which the headless package has
// no-page-commands.ts instead, so that it contains none of their code.

import type { Job } from './check/job.ts';
import type { Call } from './commands.ts';

export const pageCommands = {
  page: async (call: Call) => (await import('./page.ts')).servePage(call),
  up: async (call: Call) => (await import('./up.ts')).up(call),
  /** The detached process that `up` starts. */
  upProcess: async () => (await import('./up-process.ts')).runDetached(),
  doctor: async (call: Call) => (await import('./doctor.ts')).doctor(call),
  class: async (call: Call) => (await import('./class.ts')).serveClass(call),
  check: async (call: Call) => (await import('./check.ts')).checkCourse(call),
  export: async (call: Call) => (await import('./export.ts')).exportSite(call),
  /** Runs in a worker thread of `check`. */
  checkJob: async (job: Job) => (await import('./check/worker.ts')).runJob(job),
};
