// The text of "Copy diagnostics". People post it in public, so it is built from an allowlist: apart from the user
// agent, it has only numbers and words from Drydock's source. Names, URLs and error messages can hold users' data.

import { listedAddons } from '../../addons/registry.ts';
import { version } from '../../base/lib/version.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { components } from '../../cluster/config/config.ts';
import { addonSpecOf } from '../../kubernetes/api/addon-state.ts';
import type { ConfigMap } from '../../kubernetes/api/generated/types.ts';

export interface ReportInput {
  browser: {
    userAgent: string;
    cores: number;
    width: number;
    height: number;
    secureContext: boolean;
    serviceWorker: boolean;
  };
  storage: StorageEstimate | undefined;
  cluster: Cluster | undefined;
  failedToStart: boolean;
  addonState: ConfigMap | undefined;
}

const yesNo = (value: unknown) => (value ? 'yes' : 'no');
const megabytes = (bytes = 0) => `${Math.round(bytes / 1e6)} MB`;
const list = (items: string[]) => items.join(', ') || 'none';

/** Counts the allowed values: "2 running, 1 killed". */
function tally<T extends string>(values: (T | undefined)[], allowed: NoInfer<T>[]): string {
  const counts: string[] = [];
  for (const word of allowed) {
    const count = values.filter((value) => value === word).length;
    if (count > 0) counts.push(`${count} ${word}`);
  }
  return list(counts);
}

function clusterLines({ cluster, failedToStart, addonState }: ReportInput): string[] {
  if (!cluster) return [`Cluster: ${failedToStart ? 'failed to start' : 'starting'}`];
  if (cluster.real) return [`Cluster: real, ${cluster.readOnly ? 'read-only' : 'writable'}`];
  const { config, faults } = cluster;
  const processes = cluster.processes();
  const runtimes = processes.map(({ runtime }) => runtime);
  const enabled = listedAddons
    .map(({ name }) => name)
    .filter((name) => addonSpecOf(addonState, name)?.state === 'enabled');
  const injected = [faults.router, ...(faults.troubles?.values() ?? [])].flatMap(Object.values).flat();
  return [
    cluster.dockerLink ? 'Cluster: drydock up' : `Cluster: in ${cluster.readOnly ? 'another' : 'this'} tab`,
    `kubeadm: ${yesNo(config.kubeadm)}`,
    `Racks: ${config.racks?.length ?? 0}`,
    `External etcd: ${yesNo(config.etcd)}`,
    ...[...components, 'node'].map((role) => {
      const states = processes.filter((process) => process.role === role).map(({ state }) => state);
      return `${role}: ${tally(states, ['running', 'starting', 'killed', 'failed'])}`;
    }),
    `Node runtimes: ${tally(runtimes, ['linux', 'hollow', 'docker'])}`,
    `Damaged etcd members: ${processes.filter(({ damage }) => damage).length}`,
    `Add-ons: ${addonState ? list(enabled) : 'unknown'}`,
    `Paused: ${yesNo(cluster.conductor.state.paused)}`,
    `Clock slowdown: ${cluster.clock.slowdown}`,
    `Partitions: ${faults.cuts.length}`,
    `Other faults: ${injected.filter(Boolean).length}`,
  ];
}

export function bugReport(input: ReportInput): string {
  const { browser, storage } = input;
  const storageUse = storage ? `${megabytes(storage.usage)} of ${megabytes(storage.quota)}` : 'unknown';
  return [
    `Drydock: ${version}`,
    `Browser: ${browser.userAgent}`,
    `CPU cores: ${browser.cores}`,
    `Viewport: ${browser.width}x${browser.height}`,
    `Secure context: ${yesNo(browser.secureContext)}`,
    `Service worker: ${yesNo(browser.serviceWorker)}`,
    `Storage: ${storageUse}`,
    ...clusterLines(input),
  ].join('\n');
}
