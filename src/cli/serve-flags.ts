// The flags of `drydock serve`.

import type { Flags } from '../base/command/flags.ts';
import { checkControllersForAddons, readControllerList } from '../kubernetes/controllers/controller-list.ts';
import { unknownProgramPolicies } from '../nodes/hollow/unknown-programs.ts';
import type { ServeOptions } from './bridge/headless/options.ts';
import { maxNodes } from './bridge/headless/pod-cidr.ts';
import { addonsFlag, oneOf, optional, portFlag, wholeNumber } from './flags.ts';
import { readServeDockerFlags } from './serve-docker-flags.ts';

const hollowNodesForCommand = 2;

/** Throws an Error that explains what is wrong with the flags. `hasCommand` selects the defaults of `-- COMMAND`. */
export function readServeOptions(flags: Flags, hasCommand = false): ServeOptions {
  const controllers = !flags.bool('no-controllers');
  if (flags.bool('recover') && !flags.string('data-dir')) throw new Error('--recover requires --data-dir');
  const compactionInterval = flags.duration('etcd-compaction-interval');
  if (compactionInterval < 0) throw new Error('--etcd-compaction-interval must not be negative');
  const docker = readServeDockerFlags(flags);
  const addons = addonsFlag(flags);
  if (addons.length > 0 && !controllers) throw new Error('--addons cannot be used with --no-controllers');
  if (flags.changed('controllers') && !controllers)
    throw new Error('--controllers cannot be used with --no-controllers');
  const enabledControllers = flags.changed('controllers')
    ? readControllerList(flags.list('controllers').filter(Boolean))
    : undefined;
  if (addons.length > 0) checkControllersForAddons(enabledControllers);
  const nodesForAddons = addons.length > 0 && !docker?.nodes ? 1 : 0;
  const defaultHollowNodes = hasCommand && !docker ? hollowNodesForCommand : nodesForAddons;
  const hollowNodes = flags.changed('hollow-nodes')
    ? wholeNumber(flags, 'hollow-nodes', 0, maxNodes)
    : defaultHollowNodes;
  if (addons.length > 0 && !docker && hollowNodes === 0)
    throw new Error('--addons requires --hollow-nodes=1 or more, --nodes or --docker, to run the pods of the add-ons');
  if (docker?.nodes && hollowNodes > 0)
    throw new Error('--nodes cannot be used with --hollow-nodes: real pods could not reach those on a hollow node');
  const admissionConfigFile = flags.string('admission-control-config-file');
  const schedulerConfigFile = flags.string('scheduler-config');
  return {
    port: hasCommand && !flags.changed('secure-port') ? 0 : portFlag(flags, 'secure-port'),
    bindAddress: flags.string('bind-address'),
    kubeconfigOut: optional(flags, 'kubeconfig-out'),
    tokenAuthFile: optional(flags, 'token-auth-file'),
    etcdServers: flags.string('etcd-servers').split(',').filter(Boolean).map(etcdUrl),
    dataDir: optional(flags, 'data-dir'),
    recover: flags.bool('recover'),
    hollowNodes,
    ...(addons.length > 0 && { addons }),
    ...(flags.changed('hollow-unknown-programs') && {
      hollowUnknownPrograms: oneOf(flags, 'hollow-unknown-programs', unknownProgramPolicies),
    }),
    ...(docker && { docker }),
    dryRun: flags.bool('dry-run'),
    controllers,
    ...(enabledControllers && { enabledControllers }),
    ...(flags.changed('seed') && { seed: wholeNumber(flags, 'seed', 0, 2 ** 32 - 1) }),
    authorizationMode: oneOf(flags, 'authorization-mode', ['RBAC', 'AlwaysAllow']),
    ...(admissionConfigFile && { admissionConfigFile }),
    ...(schedulerConfigFile && { schedulerConfigFile }),
    ...(flags.changed('etcd-members') && { etcdMembers: Number(oneOf(flags, 'etcd-members', ['1', '3', '5'])) }),
    compactionInterval,
  };
}

/** Validates a URL and removes trailing slashes. */
function etcdUrl(text: string): string {
  if (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)) return text.replace(/\/+$/, '');
  throw new Error(`--etcd-servers must be URLs like http://127.0.0.1:2379, not ${JSON.stringify(text)}`);
}
