// `crictl`: talks to a node's container runtime, without the kubelet or the API server.

import { text } from '../../../base/command/flags.ts';
import { readTextFile } from '../../../kubernetes/cri/node-files.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import {
  isRuntimeEndpoint,
  runtimeEndpoint,
  runtimeValidationError,
} from '../../../kubernetes/kubelet/service/files.ts';
import { out } from '../../command.ts';
import { type NodeContext, nodeCli } from '../node-cli.ts';
import { objectFlags, printObjects } from './common.ts';
import { containerCommands } from './containers.ts';
import { imageCommands } from './images.ts';
import { podCommands } from './pods.ts';

async function validateConnection({ node, flags, run }: NodeContext): Promise<void> {
  const config = await readTextFile(node.files, '/etc/crictl.yaml').catch(() => '');
  const endpoint =
    flags.string('runtime-endpoint') ||
    run.state.environment()['CONTAINER_RUNTIME_ENDPOINT'] ||
    /^runtime-endpoint: *["']?([^\s"']+)/m.exec(config)?.[1] ||
    runtimeEndpoint;
  const unavailable = new Error(runtimeValidationError(endpoint));
  if (!isRuntimeEndpoint(endpoint)) throw unavailable;
  await node.runtime.version().catch((error) => {
    throw error instanceof RuntimeError ? unavailable : error;
  });
}

async function version({ node, run }: NodeContext): Promise<void> {
  const { runtimeName, runtimeVersion } = await node.runtime.version();
  out(
    run,
    `Version:  0.1.0\nRuntimeName:  ${runtimeName}\nRuntimeVersion:  ${runtimeVersion}\nRuntimeApiVersion:  v1\n`,
  );
}

/** The runtime is ready whenever it responds. */
async function info(context: NodeContext): Promise<void> {
  const conditions = [{ type: 'RuntimeReady', status: true, reason: '', message: '' }];
  printObjects(context, [{ config: await context.node.runtime.version(), status: { conditions } }]);
}

export const crictl = nodeCli(
  {
    use: 'crictl',
    short: "Inspect a node's container runtime. This is Drydock's own implementation of the CRI client",
    commands: [
      ...containerCommands,
      ...podCommands,
      ...imageCommands,
      { use: 'info', short: "Show the runtime's status", action: info, flags: objectFlags },
      { use: 'version', short: "Show the runtime's version", action: version },
    ],
  },
  {
    globalFlags: [text('runtime-endpoint', "The runtime's socket", { short: 'r' })],
    errorPrefix: 'FATA[0000] ',
    before: validateConnection,
  },
);
