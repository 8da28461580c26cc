// Compares what a node's services run with the files from which they would start next.

import { attempt, messageOf } from '../../base/lib/errors.ts';
import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';
import { leavesOf, loadConfiguration } from '../../kubernetes/kubelet/service/configuration.ts';
import { parseFlags } from '../../kubernetes/kubelet/service/flags.ts';
import type { NodeServicesReport, PendingChange, ServiceReport } from '../../kubernetes/kubelet/service/report.ts';
import { installedVersion } from '../kubeadm-files/versions.ts';
import type { ServiceHost } from './node-services.ts';
import type { Unit } from './unit.ts';
import { commandLine, listUnitPaths, readUnitFiles, type UnitFile, wantsLink } from './unit-file.ts';

type Values = ReadonlyMap<string, string>;

const logLines = 6;
const errorPriority = 3;
const failedCommand = /"command failed" err=(?<error>".*")$/;

/** The fields of the configuration that a kubelet with these arguments would load now. Rejects if it is invalid. */
export async function kubeletSettings(files: NodeFiles, args: string[]): Promise<Values> {
  const configuration = await loadConfiguration(files, parseFlags(args), () => {});
  const textOf = (value: unknown) => (typeof value === 'string' ? value : JSON.stringify(value));
  return new Map(leavesOf(configuration).map(([path, value]) => [path, textOf(value)]));
}

function differences(before: Values, after: Values): PendingChange[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((path) => ({ path, before: before.get(path), after: after.get(path) }))
    .filter((change) => change.before !== change.after);
}

const textsOf = (sources: readonly UnitFile[]): Values => new Map(sources.map(({ path, text }) => [path, text]));

/** `loaded` has the configuration that the unit's process started with, if it has one. */
async function settingChanges(
  files: NodeFiles,
  { state, settings }: Unit,
  loaded: Values | undefined,
): Promise<Pick<ServiceReport, 'settingChanges' | 'configurationError'>> {
  if (state.sub !== 'running') return { settingChanges: [] };
  try {
    const argv = await commandLine(files, settings);
    // One argument a line, so that only those that differ are shown.
    const command = { path: 'command line', before: state.argv.join('\n'), after: argv.join('\n') };
    const fields = loaded ? differences(loaded, await kubeletSettings(files, argv.slice(1))) : [];
    return { settingChanges: command.before === command.after ? fields : [command, ...fields] };
  } catch (error) {
    return { settingChanges: [], configurationError: messageOf(error) };
  }
}

/** The latest error of the program, or of systemd about it. */
function lastError({ journal }: ServiceHost, name: string): string | undefined {
  const { message } =
    journal.entries.findLast(
      (entry) => entry.unit === name && (entry.priority <= errorPriority || failedCommand.test(entry.message)),
    ) ?? {};
  const quoted = failedCommand.exec(message ?? '')?.groups?.['error'];
  return (quoted && attempt(() => JSON.parse(quoted) as string)) || message;
}

export async function reportServices(
  host: ServiceHost,
  units: readonly Unit[],
  kubeletLoaded: Values | undefined,
): Promise<NodeServicesReport> {
  const { files, journal, plan } = host;
  const paths = await listUnitPaths(files);
  const services: ServiceReport[] = [];
  for (const unit of units) {
    const { name, sources } = unit;
    const { load, sub } = unit.state;
    const entries = journal.entries.filter((entry) => entry.unit === name);
    services.push({
      name,
      load,
      sub,
      enabled: paths.includes(wantsLink(name)),
      log: entries.slice(-logLines).map(({ message }) => message),
      error: sub === 'auto-restart' || sub === 'failed' ? lastError(host, name) : undefined,
      unitChanges: differences(textsOf(sources), textsOf(await readUnitFiles(files, paths, name))),
      ...(await settingChanges(files, unit, name === 'kubelet' ? kubeletLoaded : undefined)),
    });
  }

  const packages = plan.config.kubeadm && {
    kubeadm: await installedVersion(files, plan.config, 'kubeadm'),
    kubelet: await installedVersion(files, plan.config, 'kubelet'),
  };
  return { services, packages };
}
