// "#page-commands" in the headless package.

import { version } from '../base/lib/version.ts';
import type * as commands from './page-commands.ts';

const refuse = (subject: string) => async () => {
  throw new Error(
    `${subject} needs the page, which the headless package leaves out. Install drydock-${version}.tgz instead of drydock-headless-${version}.tgz.`,
  );
};

export const pageCommands: typeof commands.pageCommands = {
  page: refuse('without a subcommand (see --help), it'),
  up: refuse('up'),
  upProcess: refuse('up'),
  doctor: refuse('doctor'),
  class: refuse('class'),
  check: refuse('check'),
  export: refuse('export'),
  checkJob: refuse('check'),
};
