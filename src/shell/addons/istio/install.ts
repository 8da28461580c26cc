// `istioctl install` and `uninstall`, which enable and disable the add-on.

import type { Addon } from '../../../addons/addon.ts';
import { version } from '../../../addons/istio/images.ts';
import { ResourcesInUse } from '../../../addons/manager/custom-resources.ts';
import { addonClient, disableAddons, enableAddons, waitForAddons } from '../../../addons/manager/operations.ts';
import { readConfirmation } from '../../../base/command/confirm.ts';
import { bool, duration } from '../../../base/command/flags.ts';
import { sleep } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Command, CommandContext } from '../../../tools/kubectl/cli/command.ts';
import type { Kube } from '../../../tools/kubectl/kube.ts';
import { apiFetch } from './client.ts';
import { readSettings, settingsFlags } from './install-options.ts';

const pollIntervalMs = 500;

const sharedFlags = [
  ...settingsFlags,
  bool('skip-confirmation', 'Do not ask for confirmation', { short: 'y' }),
  bool('dry-run', 'Check the settings, and change nothing'),
];

/** The exit code, if the command must stop before it changes anything. */
async function confirm({ kube, flags }: CommandContext, prompt: string): Promise<number | undefined> {
  if (flags.bool('dry-run')) {
    kube.out(`${prompt}Dry run: nothing was changed.\n`);
    return 0;
  }
  if (flags.bool('skip-confirmation')) return undefined;
  kube.out(`${prompt}Proceed? (y/N) `);
  const stdinIsTaken = flags.list('filename').includes('-');
  if (!stdinIsTaken && (await readConfirmation(kube.io))) return undefined;
  kube.out('Cancelled.\n');
  return 1;
}

const clientOf = (kube: Kube) => addonClient(apiFetch(kube));

async function wait(kube: Kube, addons: Addon[], goal: 'Ready' | 'Disabled', timeoutMs?: number): Promise<void> {
  const { clock, signal, tty } = kube.io;
  try {
    await waitForAddons(clientOf(kube), addons, [goal], {
      now: () => monotonic(clock),
      sleep: () => sleep(clock, pollIntervalMs, signal),
      timeoutMs,
      onProgress({ message }) {
        if (message && tty && !signal?.aborted) kube.err(`- ${message}\n`);
      },
    });
  } finally {
    if (signal?.aborted) kube.err('The change continues in the background. To see its status, run: addons list\n');
  }
}

export const install: Command = {
  use: 'install',
  aliases: ['apply'],
  short: 'Install the mesh, or replace its settings',
  examples: ['istioctl install --set profile=demo -y', 'istioctl install --set meshConfig.accessLogFile=/dev/stdout'],
  flags: [
    ...sharedFlags,
    duration('readiness-timeout', 'How long to wait for the components', { default: '5m0s' }),
    bool('verify', 'Check that the components are ready, which is always done'),
  ],
  async run(context) {
    const { kube, flags } = context;
    const settings = await readSettings(context);
    const values = settings.values();
    const earlyExitCode = await confirm(
      context,
      `This will install the Istio ${version} profile "${settings.name}" into the cluster. `,
    );
    if (earlyExitCode !== undefined) return earlyExitCode;
    const addons = await enableAddons(clientOf(kube), ['istio'], { istio: values });
    await wait(kube, addons, 'Ready', flags.duration('readiness-timeout'));
    kube.out('✔ Istio core installed\n✔ Istiod installed\n');
    for (const title of ['Egress', 'Ingress'])
      if (values.gateways.some(({ role }) => role === title.toLowerCase())) kube.out(`✔ ${title} gateways installed\n`);
    kube.out('✔ Installation complete\n');
    return 0;
  },
};

export const uninstall: Command = {
  use: 'uninstall',
  short: 'Remove the mesh from the cluster',
  examples: ['istioctl uninstall --purge -y'],
  flags: [...sharedFlags, bool('purge', "Also delete all objects of Istio's kinds")],
  async run(context) {
    const { kube, flags } = context;
    const purge = flags.bool('purge');
    const { hasRevision } = await readSettings(context);
    if (!purge && !hasRevision && flags.list('filename').length === 0)
      throw new Error(
        'at least one of the --revision (or --set revision=<revision>), --filename or --purge flags must be set',
      );
    kube.out(`${purge ? 'All Istio resources' : "Istio's components and CRDs"} will be pruned from the cluster\n`);
    const earlyExitCode = await confirm(context, '');
    if (earlyExitCode !== undefined) return earlyExitCode;
    const addons = await disableAddons(clientOf(kube), ['istio'], purge).catch((error) => {
      throw error instanceof ResourcesInUse ? new Error(`${error.intro} istioctl uninstall --purge`) : error;
    });
    await wait(kube, addons, 'Disabled');
    kube.out('✔ Uninstall complete\n');
    kube.io.hint?.('Pods keep their sidecars until they are replaced: kubectl rollout restart deployment');
    return 0;
  },
};
