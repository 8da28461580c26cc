// The flags of etcd. Upstream: server/embed/config.go.

import type { EtcdMemberConfig } from '../../../kubernetes/etcd/server/member-config.ts';
import { checkListenAddress, isLoopback, nodeAt, parseUrl, readCa, readKeyPair } from './checks.ts';
import { FatalError, quote } from './command-line.ts';
import { defined, type Settings, type Startup } from './settings.ts';

const httpScheme = /^https?:\/\//;
const trailingPort = /:\d+$/;

function listenUrls(startup: Startup, flag: string): URL[] {
  return startup.flags.list(flag).map((text) => {
    const invalid = (problem: string) =>
      new FatalError(`invalid value ${quote(text)} for flag -${flag}: ${problem}: ${text}`);
    if (!httpScheme.test(text)) throw invalid('URL scheme must be http, https, unix, or unixs');
    if (!trailingPort.test(text)) throw invalid('URL address does not have the form "host:port"');
    const url = parseUrl(text);
    checkListenAddress(startup, url.hostname, url.port);
    return url;
  });
}

/** The name of the etcd process on a control-plane node. */
function processOn({ controlPlanes }: Startup, nodeName: string): string {
  const index = controlPlanes.findIndex(({ name }) => name === nodeName);
  return `etcd-${index + 1}`;
}

/** The name of the etcd process at a peer URL, or else the URL's host. */
function processAt(startup: Startup, peerUrl: string): string {
  if (!URL.canParse(peerUrl)) return peerUrl;
  const url = new URL(peerUrl);
  const node = nodeAt(startup, url);
  return node ? processOn(startup, node.name) : url.hostname;
}

/** Parses "NAME=URL,NAME=URL". */
function parsePeerUrls(text: string): Map<string, string> {
  const urls = new Map<string, string>();
  for (const entry of text.split(',')) {
    const [name = '', url = ''] = entry.split('=');
    urls.set(name, url);
  }
  return urls;
}

/** etcd checks these flags, except for the state, only if its data directory is empty. */
function initialCluster(startup: Startup): NonNullable<EtcdMemberConfig['initialCluster']> {
  const { flags, node } = startup;
  const state = flags.string('initial-cluster-state') ?? 'new';
  if (state !== 'new' && state !== 'existing') {
    throw new FatalError(
      `invalid value ${quote(state)} for flag -initial-cluster-state: invalid value ${quote(state)}`,
    );
  }
  const name = flags.string('name') ?? 'default';
  const advertised = flags.string('initial-advertise-peer-urls') ?? 'http://localhost:2380';
  const given = flags.string('initial-cluster') ?? `${name}=${advertised}`;
  const urls = parsePeerUrls(given);

  const processes = new Set<string>();
  for (const [member, url] of urls) {
    processes.add(member === name ? processOn(startup, node.name) : processAt(startup, url));
  }
  const members = [...processes].map((process) => ({ name: process, client: `${process}:2379` }));

  const ownUrl = urls.get(name);
  const advertisedProcesses = advertised.split(',').map((url) => processAt(startup, url));
  let error: string | undefined;
  if (!ownUrl) {
    error = `couldn't find local name ${quote(name)} in the initial cluster configuration`;
  } else if (!advertisedProcesses.includes(processAt(startup, ownUrl))) {
    error = `--initial-cluster has ${name}=${ownUrl} but missing from --initial-advertise-peer-urls=${advertised}`;
  } else if (processes.size < urls.size) {
    error = `initial cluster ${given} has duplicate url`;
  }
  return { members, state, error };
}

interface Listener {
  urlsFlag: string;
  tlsFlagPrefix: string;
  port: string;
}

async function checkListener(startup: Startup, { urlsFlag, tlsFlagPrefix, port }: Listener): Promise<void> {
  const urls = listenUrls(startup, urlsFlag);
  const secureUrl = urls.find(({ protocol }) => protocol === 'https:');
  const keyPair = await readKeyPair(startup, `${tlsFlagPrefix}cert-file`, `${tlsFlagPrefix}key-file`);
  if (secureUrl && !keyPair) {
    throw new Error(`cannot listen on TLS for ${secureUrl.host}: KeyFile and CertFile are not presented`);
  }
  await readCa(startup, `${tlsFlagPrefix}trusted-ca-file`);
  // A member's ports are fixed.
  if (urls.some((url) => url.port !== port)) startup.flags.unused.add(urlsFlag);
}

export async function etcdSettings(startup: Startup): Promise<Settings['etcd']> {
  const { flags } = startup;
  await checkListener(startup, { urlsFlag: 'listen-peer-urls', tlsFlagPrefix: 'peer-', port: '2380' });
  await checkListener(startup, { urlsFlag: 'listen-client-urls', tlsFlagPrefix: '', port: '2379' });

  const [metrics] = listenUrls(startup, 'listen-metrics-urls');
  const name = flags.string('name') ?? 'default';
  const quota = flags.int('quota-backend-bytes') ?? 0;
  return {
    dataDir: flags.string('data-dir') ?? `/${name}.etcd`,
    health: {
      address: !metrics || isLoopback(metrics.hostname) ? '127.0.0.1' : metrics.hostname,
      port: Number(metrics?.port ?? 2379),
    },
    options: defined({
      initialCluster: initialCluster(startup),
      forceNewCluster: flags.bool('force-new-cluster'),
      quotaBytes: quota > 0 ? quota : undefined,
    }),
  };
}
