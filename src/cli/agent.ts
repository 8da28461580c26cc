// `drydock agent`: offers this machine's Docker Engine to a page served by another machine.

import { join } from 'node:path';
import { ScaledClock } from '../base/env/scaled-clock.ts';
import { DockerClient } from '../nodes/docker/client/client.ts';
import { planOf } from '../nodes/docker/host/plan.ts';
import { describeHostAccess } from '../nodes/docker/settings.ts';
import { openAgentServer } from './bridge/docker/agent/agent.ts';
import { defaultAgentPort } from './bridge/docker/agent/agents.ts';
import { openDockerLog } from './bridge/docker/docker-log.ts';
import { stateDirectory } from './bridge/files/state-directory.ts';
import { hostNamesFor } from './bridge/gateway/serving-names.ts';
import { isLoopback } from './bridge/site/hosts.ts';
import type { Call } from './commands.ts';
import { readDockerHostFlags } from './docker-flags.ts';
import { dockerSockets, listenError, optional, portFlag } from './flags.ts';

/** Serves the engine of this machine until the process is ended. */
export async function runAgent({ flags }: Call): Promise<void> {
  const host = flags.string('host');
  const port = flags.changed('port') ? portFlag(flags) : defaultAgentPort;
  const file = optional(flags, 'docker-log') ?? join(stateDirectory(), 'docker.log');
  const [socketPath = '', ...more] = dockerSockets([flags.string('docker')]);
  if (more.length > 0) throw new Error('an agent serves one engine: pass a single address to --docker');
  const settings = readDockerHostFlags(flags, 'agent');
  if (flags.bool('dry-run')) {
    console.log((await dryRun(socketPath)).join('\n'));
    return;
  }
  await new DockerClient(socketPath).version();
  const clock = new ScaledClock();
  const log = openDockerLog(file, clock);
  const keysFile = join(stateDirectory(), 'agent.json');
  const options = { socketPath, settings, host, port, keysFile, log, clock, print: console.log };
  const agent = await openAgentServer(options).catch((error) => {
    throw listenError(error, host, port);
  });
  const { names, addresses } = hostNamesFor(host);
  const [address = 'ADDRESS'] = [...addresses.filter((each) => !isLoopback(each)), ...addresses, ...names];
  const at = agent.port === defaultAgentPort ? address : `${address}:${agent.port}`;
  console.log(`The engine at ${socketPath} can be a node of a page's cluster. On the machine that serves the page:

  drydock pair ${at}              and type this code, which is valid once: ${agent.code}

A paired machine has the equivalent of root access to this one. Every command is written to ${file}.
${describeHostAccess(settings)}`);
}

/** Uses the third node's name and addresses as examples, because the page assigns the real ones. */
function dryRun(socketPath: string): Promise<string[]> {
  const nodeName = 'node-3';
  const network = {
    nodeName,
    podCidr: '10.244.3.0/24',
    nodeIp: '172.18.0.4',
    clusterCidr: '10.244.0.0/16',
    routes: [],
  };
  return planOf({ socketPath, nodeName }, network);
}
