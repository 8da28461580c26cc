// The flags of kube-scheduler. Upstream: cmd/kube-scheduler/app/options.

import { loadModule } from '../../../base/env/load-module.ts';
import { parseYaml } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { readFlagFile, readServing } from './checks.ts';
import { readCredentials } from './kubeconfig.ts';
import { defined, type Settings, type Startup } from './settings.ts';

const defaultSecurePort = 10259;

interface ConnectionFields {
  clientConnection?: { kubeconfig?: string };
  leaderElection?: { leaderElect?: boolean };
}

async function readConfig(startup: Startup) {
  const text = await readFlagFile(startup, 'config');
  if (text === undefined) return undefined;
  const { readSchedulerConfiguration } = await loadModule(() => import('../../../kubernetes/scheduler/config/read.ts'));
  const configuration = readSchedulerConfiguration(text);
  const connection = parseYaml(text)[0]?.value as ConnectionFields;
  return { configuration, ...connection };
}

export async function schedulerSettings(startup: Startup): Promise<Settings['kube-scheduler']> {
  const { flags } = startup;
  const file = await readConfig(startup);
  // As upstream, --config makes it ignore --kubeconfig.
  const kubeconfig = file ? file.clientConnection?.kubeconfig : flags.string('kubeconfig');
  return {
    health: await readServing(startup, defaultSecurePort),
    options: defined({
      configuration: file?.configuration,
      leaderElect: flags.bool('leader-elect') ?? file?.leaderElection?.leaderElect,
      token: await readCredentials(startup, 'kube-scheduler', kubeconfig),
    }),
  };
}
