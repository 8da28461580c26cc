// `istioctl proxy-config`: reads a proxy's configuration from its admin port, so it works while istiod is down.

import { bool, text } from '../../../base/command/flags.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Command, CommandContext } from '../../../tools/kubectl/cli/command.ts';
import { callProxy, getPod, proxyId } from './client.ts';
import { outputFlag, printStructured, table } from './output.ts';
import { type View, views } from './proxy-views.ts';

const target = '[TYPE/]NAME[.NAMESPACE]';

function podOf({ kube, args, path, usage }: CommandContext): Promise<Pod> {
  if (args.length !== 1 || !args[0]) throw usage(`${path.split(' ').at(-1)} requires pod name`);
  return getPod(kube, args[0]);
}

async function show(context: CommandContext, selected: View[]): Promise<undefined> {
  const { kube, flags } = context;
  const pod = await podOf(context);
  const read = async (path: string) => JSON.parse(await callProxy(kube, pod, path));
  const results = await Promise.all(
    selected.map(async ({ name, load }) => ({ name, ...(await load(read, flags, kube.io.clock.now())) })),
  );
  const value =
    results.length === 1
      ? results[0]?.value
      : Object.fromEntries(results.map(({ name, value }) => [`${name}s`, value]));
  if (!printStructured(context, value)) kube.out(results.map(({ rows }) => table(rows)).join('\n'));
}

const filterFlagsByName = new Map(views.flatMap(({ flags }) => flags).map((flag) => [flag.name, flag]));

const all: Command = {
  use: `all ${target}`,
  aliases: ['a'],
  short: "Show all of a proxy's configuration",
  flags: [outputFlag('short'), ...filterFlagsByName.values()],
  run: (context) => show(context, views),
};

const log: Command = {
  use: `log ${target}`,
  aliases: ['o'],
  short: "Show or change a proxy's log levels",
  examples: ['istioctl proxy-config log deploy/web --level rbac:debug'],
  flags: [
    text('level', 'A comma-separated list of LEVEL or LOGGER:LEVEL'),
    bool('reset', 'Set all levels to warning', { short: 'r' }),
  ],
  async run(context) {
    const { kube, flags } = context;
    const pod = await podOf(context);
    const changes = flags.bool('reset') ? ['warning'] : flags.string('level').split(',').filter(Boolean);
    const query = new URLSearchParams(changes.map((change) => [change.includes(':') ? 'paths' : 'level', change]));
    kube.out(`${proxyId(pod.metadata)}:\n${await callProxy(kube, pod, `/logging?${query}`, 'POST')}`);
  },
};

export const proxyConfig: Command = {
  use: 'proxy-config',
  aliases: ['pc'],
  short: 'Show the configuration that a proxy is using',
  flags: [outputFlag('short')],
  commands: [
    all,
    ...views.map(
      (view): Command => ({
        use: `${view.name} ${target}`,
        aliases: [`${view.name}s`, view.alias],
        short: `Show a proxy's ${view.name}s`,
        flags: [outputFlag('short'), ...view.flags],
        run: (context) => show(context, [view]),
      }),
    ),
    log,
  ],
};
