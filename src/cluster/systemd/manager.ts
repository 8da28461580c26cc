// The part of systemd that runs kubelet.service and containerd.service, served under /units on the node's console:
//
//   GET /units    GET /units/journal?after=CURSOR    GET /units/containerd/config?id=CONTAINER
//   POST /units/UNIT/{start,stop,restart,reset-failed}    POST /units/daemon-reload    POST /units/restore

import { withCrypto } from '../../base/env/crypto.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { crc32 } from '../../base/lib/encoding/checksum.ts';
import { bufferedResponse } from '../../base/lib/http/buffered-http.ts';
import { type Authority, openAuthority } from '../../kubernetes/controllers/certificates/authority.ts';
import { defaultStaticPodPath } from '../../kubernetes/kubelet/config.ts';
import { NodeNetwork } from '../../kubernetes/kubelet/node/node-network.ts';
import {
  caFile,
  clientCertificateFile,
  kubeconfigFile,
  kubeletConfigFiles,
  kubeletKubeconfig,
  packageFiles,
} from '../../kubernetes/kubelet/service/files.ts';
import type { NodeServicesReport } from '../../kubernetes/kubelet/service/report.ts';
import { advertiseAddress } from '../config/pki.ts';
import { installExecutables } from './executables.ts';
import { formatEntry, journalCapacity } from './journal.ts';
import { writeClientCertificate } from './kubelet-credentials.ts';
import { runKubelet } from './kubelet-program.ts';
import type { MainProcess, ServiceHost } from './node-services.ts';
import { initializePackages } from './packages.ts';
import { kubeletSettings, reportServices } from './service-report.ts';
import { Unit, type UnitState } from './unit.ts';
import {
  adminUnitDirectory,
  listUnitPaths,
  readUnitFiles,
  type UnitFile,
  unitDirectories,
  wantsLink,
} from './unit-file.ts';

export interface UnitStatus extends UnitState {
  name: string;
  sources: UnitFile[];
  settings: Record<string, string[]>;
  enabled: boolean;
  needsReload: boolean;
}

const rotationPeriodMs = 90 * 86_400_000;
const syslogLines = 150;

export class ServiceManager {
  readonly #host: ServiceHost;
  readonly #authority: Authority;
  /** The units, in start order. */
  readonly #units: Unit[];
  /** The configuration that the kubelet last started with. */
  #kubeletSettings: ReadonlyMap<string, string> | undefined;
  #syslogCursor = 0;

  /** Boots from the node's files, or writes the default files for processes that are `running` already. */
  static async open(host: ServiceHost, running?: Record<string, MainProcess>): Promise<ServiceManager> {
    const authority = await withCrypto(() => openAuthority(host.env.clock.now(), host.plan.pki?.authority));
    const manager = new ServiceManager(host, authority);
    host.journal.capacity = journalCapacity;
    // At every boot, because a Linux node does not persist /usr/bin. If this fails, the units log what is missing.
    await installExecutables(host.files).catch(() => {});
    await initializePackages(host.files, host.plan.config).catch(() => {});
    if (running) await manager.#writeDefaults();
    // The machine needs its name and IP address even if the kubelet does not start.
    else await new NodeNetwork(host.options.os, host.options, () => {}).configureHost();
    if (!running && !(await host.files.read(host.markerFile))) await manager.#writeDefaults({ bare: true });
    await manager.#rotateCertificates({ force: running !== undefined });
    const paths = await manager.#reload();
    for (const unit of manager.#units) {
      const process = running?.[unit.name];
      if (process) await unit.adopt(process);
      else if (paths.includes(wantsLink(unit.name))) await unit.start().catch(() => {}); // its status has the reason
      if (process && unit.name === 'kubelet') await manager.#recordKubeletSettings(unit.state.argv.slice(1));
    }
    return manager;
  }

  private constructor(host: ServiceHost, authority: Authority) {
    this.#host = host;
    this.#authority = authority;
    this.#units = [
      new Unit(host, 'containerd', async (pid) => host.startRuntime(pid)),
      new Unit(host, 'kubelet', async (pid, args) => {
        await this.#recordKubeletSettings(args);
        return runKubelet(host, authority, pid, args);
      }),
    ];
  }

  async #recordKubeletSettings(args: string[]): Promise<void> {
    this.#kubeletSettings = await kubeletSettings(this.#host.files, args).catch(() => undefined);
  }

  report(): Promise<NodeServicesReport> {
    return reportServices(this.#host, this.#units, this.#kubeletSettings);
  }

  async handle(request: Request): Promise<Response> {
    const result = await this.#route(new URL(request.url));
    return bufferedResponse(JSON.stringify(result ?? null), { headers: {} });
  }

  async #restore(): Promise<void> {
    for (const directory of unitDirectories)
      for (const { name } of this.#units)
        for (const suffix of ['service', 'service.d']) await this.#host.files.remove(`${directory}/${name}.${suffix}`);
    await this.#writeDefaults();
    await this.#rotateCertificates({ force: true });
    await this.#reload();
    for (const unit of this.#units) await unit.start({ restart: true });
  }

  async stop(): Promise<void> {
    for (const unit of this.#units.toReversed()) await unit.stop();
  }

  async writeSyslog(): Promise<void> {
    const { journal, files, env } = this.#host;
    if (this.#syslogCursor === journal.cursor) return;
    this.#syslogCursor = journal.cursor;
    const lines = journal.entries.slice(-syslogLines).map((entry) => formatEntry(entry, env.name));
    // A full disk must not prevent the login that would free it.
    await files.write('/var/log/syslog', lines.join(''), 0o640).catch(() => {});
  }

  async #route({ pathname, searchParams }: URL): Promise<unknown> {
    const [, , name, verb] = pathname.split('/');
    const { journal, socket } = this.#host;
    if (!name) return this.#statuses();
    if (name === 'journal') return journal.entries.filter(({ cursor }) => cursor > Number(searchParams.get('after')));
    if (name === 'daemon-reload') return this.#reload();
    if (name === 'restore') return this.#restore();
    if (verb === 'config') return socket.runtime.containerConfig?.(searchParams.get('id') ?? '');
    const unit = this.#units.find((each) => each.name === name);
    if (!unit) throw new Error(`Unit ${name}.service not found.`);
    if (verb === 'start' || verb === 'restart') return unit.start({ restart: verb === 'restart' });
    if (verb === 'stop') return unit.stop();
    if (verb === 'reset-failed') return unit.resetFailed();
    throw new Error(`Job type ${verb} is not applicable for unit ${name}.service.`);
  }

  async #statuses(): Promise<UnitStatus[]> {
    const { files } = this.#host;
    const paths = await listUnitPaths(files);
    return Promise.all(
      this.#units.map(async ({ name, state, sources, settings }) => ({
        ...state,
        name,
        sources,
        settings: Object.fromEntries(settings),
        enabled: paths.includes(wantsLink(name)),
        needsReload: JSON.stringify(sources) !== JSON.stringify(await readUnitFiles(files, paths, name)),
      })),
    );
  }

  /** Returns the paths of all files in the unit directories. */
  async #reload(): Promise<string[]> {
    const { files } = this.#host;
    const paths = await listUnitPaths(files);
    for (const unit of this.#units) unit.load(await readUnitFiles(files, paths, unit.name));
    return paths;
  }

  /** `bare`: only what the packages install. */
  async #writeDefaults({ bare = false } = {}): Promise<void> {
    const { files } = this.#host;
    const defaults = {
      ...packageFiles(),
      ...(bare && { '/etc/fstab': '# No swap is configured.\n' }),
      ...(!bare && {
        ...kubeletConfigFiles(),
        [kubeconfigFile]: kubeletKubeconfig(`https://${advertiseAddress.address}:${advertiseAddress.port}`),
      }),
      ...Object.fromEntries(this.#units.map(({ name }) => [wantsLink(name), ''])),
    };
    for (const [path, text] of Object.entries(defaults)) {
      const write = () => files.write(path, text, path === kubeconfigFile ? 0o600 : 0o644);
      await write().catch(() => files.remove(path).then(write)); // a directory may have taken its place
    }
    await files.mkdir(`${adminUnitDirectory}/kubelet.service.d`);
    // The kubelet's package has these.
    if (bare) for (const path of [defaultStaticPodPath, '/var/lib/kubelet']) await files.mkdir(path);
  }

  /** Renews existing certificates well before they expire, and when a sandbox is opened under another CA. */
  async #rotateCertificates({ force }: { force: boolean }): Promise<void> {
    const { env, files, markerFile } = this.#host;
    const { certificate } = this.#authority;
    const period = Math.floor(env.clock.now() / rotationPeriodMs);
    // The marker file records the CA and the rotation period of the current certificates.
    const generation = `${crc32(toBytes(certificate))} ${period}\n`;
    if (!force && new TextDecoder().decode(await files.read(markerFile)) === generation) return;
    if (force || (await files.read(caFile))) await files.write(caFile, certificate, 0o644);
    if (force || (await files.read(clientCertificateFile))) await writeClientCertificate(this.#host, this.#authority);
    await files.write(markerFile, generation, 0o644);
  }
}
