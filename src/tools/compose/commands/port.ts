// `docker compose port` prints the host address at which a container's port is published.

import { text } from '../../../base/command/flags.ts';
import { hostIpOf } from '../../../nodes/dockerd/api.ts';
import type { ComposeCommand } from '../context.ts';
import { runningReplica } from '../project.ts';
import { indexFlag } from './flags.ts';

const maxPort = 65_535;

function parsePort(word: string): number {
  const invalid = (reason: string) => new Error(`strconv.ParseUint: parsing ${JSON.stringify(word)}: ${reason}`);
  if (!/^\d+$/.test(word)) throw invalid('invalid syntax');
  if (Number(word) > maxPort) throw invalid('value out of range');
  return Number(word);
}

export const port: ComposeCommand = {
  use: 'port SERVICE PRIVATE_PORT',
  short: 'Print the published address of a port',
  flags: [indexFlag, text('protocol', 'tcp or udp', { default: 'tcp', choices: ['tcp', 'udp'] })],
  async action(context) {
    const [key = '', word = ''] = context.args;
    const wanted = `${parsePort(word)}/${context.flags.string('protocol').toLowerCase()}`;
    const { name, options } = await runningReplica(context, key);

    const { ports = [] } = options;
    const privatePorts = ports.map(({ container }) => `${container}/tcp`);
    const published = ports[privatePorts.indexOf(wanted)];
    if (!published) throw new Error(`no port ${wanted} for container ${name}: ${privatePorts.join(', ')}`);
    context.io.stdout(`${hostIpOf(published)}:${published.host}\n`);
  },
};
