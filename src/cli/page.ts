// `drydock`: serves the built page.

import open from 'open';
import type { Flags } from '../base/command/flags.ts';
import { timeoutSignal } from '../base/env/clock.ts';
import { ScaledClock, wallNow } from '../base/env/scaled-clock.ts';
import { addressesOf, banner } from './banner.ts';
import { isAgent } from './bridge/docker/agent/agents.ts';
import { expandHome } from './bridge/files/expand-home.ts';
import { readAccess } from './bridge/remote-cluster/kubeconfig.ts';
import { openRequests } from './bridge/remote-cluster/requests.ts';
import { type BridgedSite, type BridgedSiteOptions, openBridgedSite } from './bridge/site/bridged-site.ts';
import { builtSite, checkDirectoryFlag, warnIfNoNodeImage } from './bridge/site/built-site.ts';
import { accessCodeOf, pageCertificate } from './bridge/site/certificate.ts';
import { etcdServers } from './bridge/site/etcd-servers.ts';
import { isLoopback } from './bridge/site/hosts.ts';
import type { SiteOptions } from './bridge/site/site.ts';
import type { Call } from './commands.ts';
import { bundledImagesOf, readDockerHostFlags, readHostAccess } from './docker-flags.ts';
import { dockerSockets, listenError, optional, portFlag } from './flags.ts';
import { recordAddresses } from './last-address.ts';
import { readOutboundFlags } from './outbound-flags.ts';

/** Throws if the flags are invalid. */
export function readPageFlags(flags: Flags) {
  const port = portFlag(flags);
  const host = flags.string('host');
  const directory = optional(flags, 'directory');
  const kubeconfig = optional(flags, 'kubeconfig');
  checkDirectoryFlag(directory);
  if (host === '') throw new Error('--host needs an address or a name of this machine');
  if (kubeconfig === undefined) {
    const dependent = ['write', 'context'].find((name) => flags.changed(name));
    if (dependent) throw new Error(`--${dependent} requires --kubeconfig=FILE`);
  } else {
    if (!isLoopback(host)) throw new Error('--kubeconfig requires a loopback --host');
    const excluded = ['course', 'docker', 'etcd-servers'].find((name) => flags.changed(name));
    if (excluded) throw new Error(`--${excluded} cannot be used with --kubeconfig`);
  }
  const allowsAgents = true;
  const docker = flags.changed('docker') ? dockerSockets(flags.list('docker'), allowsAgents) : undefined;
  if (readHostAccess(flags) !== 'denied' && !docker?.some((engine) => !isAgent(engine)))
    throw new Error(
      '--allow-host-access requires --docker=SOCKET. For a paired machine, pass it to drydock agent there',
    );
  return {
    port,
    host,
    directory,
    kubeconfig,
    context: optional(flags, 'context'),
    write: flags.bool('write'),
    open: flags.bool('open'),
    course: expandHome(optional(flags, 'course')),
    offline: flags.bool('offline'),
    outside: readOutboundFlags(flags),
    docker,
    dockerSettings: readDockerHostFlags(flags, '--docker'),
    etcd: etcdServers(Object.fromEntries(flags.given)),
  };
}

type PageFlags = ReturnType<typeof readPageFlags>;

/** The files of the course that `--course` names. Rejects if it has errors. */
export async function courseOverlay(
  site: string,
  { course, offline, outside }: Pick<PageFlags, 'course' | 'offline' | 'outside'>,
): Promise<SiteOptions['overlay']> {
  if (course === undefined) return undefined;
  const { liveCourse } = await import('./course/live-site.ts');
  const overlay = await liveCourse(course, { site, offline, outside, print: console.log });
  console.log(`Serving the course in ${course}. Reload the page to see your edits.`);
  return overlay;
}

type PageOptions = SiteOptions & Pick<BridgedSiteOptions, 'remote' | 'docker' | 'dockerSettings' | 'etcd'>;

/** Serves the page, over HTTPS for other machines, and prints the `link` to open. Rejects if it cannot listen. */
export async function openPage(options: PageOptions): Promise<BridgedSite & { link: string }> {
  const { host = '127.0.0.1', port } = options;
  const certificate = isLoopback(host) ? undefined : await pageCertificate(host, wallNow());
  const accessCode = certificate && accessCodeOf(certificate);
  const print = (text: string) => console.log(`\n${text}\n`);
  const site = await openBridgedSite({ ...options, certificate, accessCode, print }).catch((error) => {
    throw listenError(error, host, port);
  });
  const hash = accessCode ? `#access=${accessCode}` : '';
  const { remote } = options;
  if (remote) {
    console.log(`\n${await describeRemote(remote)}\n\nTo see it, open ${site.invitation}\n`);
    return { ...site, link: site.invitation };
  }
  console.log(`\n${certificate ? banner(host, site, certificate, undefined, hash) : `Drydock is at ${site.url}`}\n`);
  console.log(`To work on its cluster with your own kubectl, open ${site.invitation}\n`);
  const warning = recordAddresses('page', [...(certificate ? addressesOf(host, site) : []), site.url]);
  if (warning) console.log(warning);
  return { ...site, link: site.url + hash };
}

const versionTimeoutMs = 10_000;

/** Describes the remote cluster and whether it responds. */
async function describeRemote({ access, write }: NonNullable<PageOptions['remote']>): Promise<string> {
  const clock = new ScaledClock();
  const requests = openRequests(access, clock);
  const { signal, cancel } = timeoutSignal(clock, versionTimeoutMs);
  const status = await requests
    .handle(new Request('http://cluster/version', { signal }))
    .then(async (response) => {
      const { gitVersion, message } = (await response.json().catch(() => ({}))) as Record<string, string | undefined>;
      if (response.ok && gitVersion) return `It runs Kubernetes ${gitVersion}.`;
      return `Warning: ${message ?? `the response is not from a Kubernetes API server (${response.status})`}.`;
    })
    .catch(() => 'Warning: it accepts connections but does not respond.');
  cancel();
  requests.close();
  clock.close();
  return `Drydock shows the cluster of the context "${access.context}", ${access.server.origin}, and ${write ? 'has write access' : 'is read-only'}. ${status}`;
}

/** Serves the page until the process is ended. */
export async function servePage(call: Call): Promise<void> {
  const flags = readPageFlags(call.flags);
  const { directory = builtSite() } = flags;
  await servePageFrom(directory, flags);
  if (flags.kubeconfig === undefined) warnIfNoNodeImage(directory);
}

/**
 * `others` is the number of further ports to try if the requested one is taken.
 * @public Also called by scripts/start.mjs.
 */
export async function servePageFrom(directory: string, flags: PageFlags, others = 0) {
  const { port, host, open: show, outside, docker, etcd } = flags;
  const remote =
    flags.kubeconfig === undefined
      ? undefined
      : { access: readAccess(flags.kubeconfig, flags.context), write: flags.write };
  // Logs in now, because that can take longer than the timeout of the first request.
  await remote?.access.plugin?.credentials();
  const overlay = await courseOverlay(directory, flags);
  const bundledImages = { ...bundledImagesOf(directory, flags.offline), overlay };
  const dockerSettings = { ...flags.dockerSettings, bundledImages };
  const site = { directory, overlay, host, port, others, outside };
  const { link } = await openPage({ ...site, remote, docker, dockerSettings, etcd });
  if (show) await showPage(link);
}

export async function showPage(url: string): Promise<void> {
  await open(url).catch(() => console.log('Could not launch a browser. Open the URL manually.'));
}
