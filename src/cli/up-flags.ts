// The flags of `drydock up` and `drydock down`.

import { parseArgs } from 'node:util';
import { checkDirectoryFlag } from './built-site.ts';
import { dockerClusterFlags, readDockerClusterFlags } from './docker-flags.ts';
import { dockerSockets, expandHome, parsePort } from './flags.ts';
import { outboundFlags, readOutboundFlags } from './outbound-flags.ts';

export type UpFlags = ReturnType<typeof readUpFlags>;

/** Throws if the flags are invalid. */
export function readUpFlags(args: string[]) {
  const { values } = parseArgs({
    args,
    options: {
      ...dockerClusterFlags,
      docker: { type: 'string', multiple: true },
      'update-kubeconfig': { type: 'boolean', default: false },
      'no-open': { type: 'boolean', default: false },
      'dry-run': { type: 'boolean', default: false },
      port: { type: 'string' },
      directory: { type: 'string' },
      course: { type: 'string' },
      ...outboundFlags,
    },
  });
  checkDirectoryFlag(values.directory);
  return {
    args,
    ...readDockerClusterFlags(values, 'up'),
    socketPath: oneSocket(values.docker),
    updateKubeconfig: values['update-kubeconfig'],
    open: !values['no-open'],
    dryRun: values['dry-run'],
    port: values.port === undefined ? undefined : parsePort(values.port),
    directory: values.directory,
    course: expandHome(values.course),
    offline: values.offline,
    outside: readOutboundFlags(values),
  };
}

/** Throws if the flags are invalid. */
export function readDownFlags(args: string[]) {
  const { values } = parseArgs({
    args,
    options: {
      volumes: { type: 'boolean', default: false },
      docker: { type: 'string', multiple: true },
      'data-dir': { type: 'string' },
    },
  });
  return { volumes: values.volumes, socketPath: oneSocket(values.docker), dataDir: values['data-dir'] };
}

function oneSocket(addresses: string[] = []): string | undefined {
  const [socket, ...others] = dockerSockets(addresses);
  if (others.length > 0) throw new Error('--docker must name one engine, which runs all nodes');
  return socket;
}
