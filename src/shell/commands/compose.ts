// Registers `docker-compose`, which src/tools/compose implements.

import { completionTree, runCompose } from '../../tools/compose/commands/root.ts';
import { clientCommand } from './cluster-cli.ts';
import { dockerIo } from './docker-io.ts';

const compose = clientCommand({ ...completionTree, use: 'docker-compose' }, (words, io, shell) =>
  runCompose(words, dockerIo(io, shell)),
);

export { compose as 'docker-compose' };
