// The flags of etcd. Upstream: server/embed/config.go.

import type { EtcdMemberConfig } from '../../../etcd/server/member-config.ts';
import { checkListenAddress, isLoopback, nodeAt, parseUrl, readCa, readKeyPair } from './checks.ts';
import { FatalError, quote } from './command-line.ts';
import { defined, type Settings, type Startup } from './settings.ts';

function listenUrls(startup: Startup, flag: string): URL[] {
  return startup.flags.list(flag).map((text) => {
    const invalid = (problem: string) =>
      new FatalError(`invalid value ${quote(text)} for flag -${flag}: ${problem}: ${text}`);
    if (!/^https?:\/\//.test(text)) throw invalid('URL scheme must be http, https, unix, or unixs');
    if (!/:\d+$/.test(text)) throw invalid('URL address does not have the form "host:port"');
    const url = parseUrl(text);
    checkListenAddress(startup, url.hostname, url.port);
    return url;
  });
}

/** etcd checks these flags, except for the state, only if its data directory is empty. */
function initialCluster(startup: Startup): NonNullable<EtcdMemberConfig['initialCluster']> {
  const { flags, controlPlanes, node } = startup;
  const state = flags.string('initial-cluster-state') ?? 'new';
  if (state !== 'new' && state !== 'existing')
    throw new FatalError(
      `invalid value ${quote(state)} for flag -initial-cluster-state: invalid value ${quote(state)}`,
    );
  const name = flags.string('name') ?? 'default';
  const advertised = flags.string('initial-advertise-peer-urls') ?? 'http://localhost:2380';
  const given = flags.string('initial-cluster') ?? `${name}=${advertised}`;
  const urls = new Map(given.split(',').map((each) => each.split('=', 2) as [string, string | undefined]));
  const processOn = (host = '') => `etcd-${controlPlanes.findIndex((each) => each.name === host) + 1}`;
  const processAt = (url = '') => {
    const parsed = URL.canParse(url) ? new URL(url) : undefined;
    const host = parsed && nodeAt(startup, parsed);
    return host ? processOn(host.name) : (parsed?.hostname ?? url);
  };
  const names = new Set([...urls].map(([each, url]) => (each === name ? processOn(node.name) : processAt(url))));
  const own = urls.get(name);
  let error: string | undefined;
  if (!own) error = `couldn't find local name ${quote(name)} in the initial cluster configuration`;
  else if (!advertised.split(',').some((url) => processAt(url) === processAt(own)))
    error = `--initial-cluster has ${name}=${own} but missing from --initial-advertise-peer-urls=${advertised}`;
  else if (names.size < urls.size) error = `initial cluster ${given} has duplicate url`;
  return { members: [...names].map((each) => ({ name: each, client: `${each}:2379` })), state, error };
}

export async function etcdSettings(startup: Startup): Promise<Settings['etcd']> {
  const { flags } = startup;
  for (const [flag, prefix, port] of [
    ['listen-peer-urls', 'peer-', '2380'],
    ['listen-client-urls', '', '2379'],
  ] as const) {
    const urls = listenUrls(startup, flag);
    const secure = urls.find(({ protocol }) => protocol === 'https:');
    if (!(await readKeyPair(startup, `${prefix}cert-file`, `${prefix}key-file`)) && secure)
      throw new Error(`cannot listen on TLS for ${secure.host}: KeyFile and CertFile are not presented`);
    await readCa(startup, `${prefix}trusted-ca-file`);
    // A member's ports are fixed.
    if (urls.some((url) => url.port !== port)) flags.unused.add(flag);
  }
  const [metrics] = listenUrls(startup, 'listen-metrics-urls');
  return {
    dataDir: flags.string('data-dir') ?? `/${flags.string('name') ?? 'default'}.etcd`,
    health: {
      address: !metrics || isLoopback(metrics.hostname) ? '127.0.0.1' : metrics.hostname,
      port: Number(metrics?.port ?? 2379),
    },
    options: defined({
      initialCluster: initialCluster(startup),
      forceNewCluster: flags.bool('force-new-cluster'),
      quotaBytes: Math.max(0, flags.int('quota-backend-bytes') ?? 0) || undefined,
    }),
  };
}
