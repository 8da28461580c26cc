// helm rollback, helm uninstall and helm test.

import { bool, strings } from '../../../base/command/flags.ts';
import type { HelmCommand } from '../context.ts';
import { isDryRun, rollBack, uninstall as uninstallRelease } from '../release/actions.ts';
import { printLogs, runHooks } from '../release/hooks.ts';
import { joinDocuments } from '../release/manifests.ts';
import { targetsOf } from '../release/resources.ts';
import { historyOf, namedRelease, setStatus } from '../release/storage.ts';
import { actionFlags, choice, deployFlags, revisionFlags, timeoutFlag } from './flags.ts';
import { printRelease } from './output.ts';

export const rollback: HelmCommand = {
  use: 'rollback RELEASE [REVISION]',
  short: 'Roll a release back to a revision, by default the previous one',
  arity: [1, 2],
  flags: [...deployFlags, ...revisionFlags],
  async run(context) {
    const [name = '', revision = '0'] = context.args;
    if (!/^\d+$/.test(revision)) throw new Error(`could not convert revision to a number: "${revision}"`);
    await rollBack(context, name, Number(revision));
    context.io.stdout('Rollback was a success! Happy Helming!\n');
  },
};

export const uninstall: HelmCommand = {
  use: 'uninstall RELEASE...',
  aliases: ['del', 'delete', 'un'],
  short: 'Delete the objects and the history of a release',
  arity: [1, Infinity],
  flags: [
    ...actionFlags,
    choice('cascade', 'How dependents are deleted', ['background', 'foreground', 'orphan']),
    bool('keep-history', 'Keep the history, so that the release can be rolled back'),
    bool('ignore-not-found', 'Succeed if the release does not exist'),
  ],
  async run(context) {
    for (const name of context.args) {
      const history = await historyOf(context, name);
      if (history.length === 0 && !context.flags.bool('ignore-not-found'))
        throw new Error(`uninstall: Release not loaded: ${name}: release: not found`);
      if (history.length > 0 && !isDryRun(context)) await uninstallRelease(context, history);
      context.io.stdout(`release "${name}" uninstalled\n`);
    }
  },
};

export const test: HelmCommand = {
  use: 'test RELEASE',
  short: 'Run the test hooks of a release',
  arity: [1, 1],
  flags: [
    timeoutFlag,
    bool('logs', 'Print the logs of the test pods'),
    strings('filter', 'Select tests with name=NAME, or exclude them with !name=NAME'),
    bool('hide-notes', 'For Helm 3; notes are never printed'),
  ],
  async run(context) {
    const release = await namedRelease(context);
    const filters = context.flags.list('filter');
    const selectsByName = filters.some((each) => each.startsWith('name='));
    const isSelected = (name: string) => {
      if (filters.includes(`!name=${name}`)) return false;
      return !selectsByName || filters.includes(`name=${name}`);
    };
    const tests = release.hooks.filter(({ name, events }) => events.includes('test') && isSelected(name));
    try {
      await runHooks(context, release, 'test', tests);
    } finally {
      await setStatus(context, release, release.info.status);
      printRelease(context, release, { notes: false });
      if (context.flags.bool('logs')) {
        context.io.stdout('\n');
        await printLogs(context, await targetsOf(context, joinDocuments(tests)));
      }
    }
  },
};
