// kubectl cluster-info: prints the control plane's URLs, or dumps the cluster's state.

import { CliError } from '../../../base/command/errors.ts';
import { duration, strings, text } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { contextOf } from '../kubeconfig.ts';
import { asJson, at, type KubeObject, type ListObject } from '../object.ts';
import { machineFormat, outputOf, printFlags, withoutManagedFields } from '../print/printer.ts';
import { toTypedJson } from '../print/typed-order.ts';
import { allNamespacesFlag } from '../resource/builder.ts';

/** Pods come last, because `dump` takes the last list as the pods whose logs to print. */
const dumped = [
  ...['api/v1/events', 'api/v1/replicationcontrollers', 'api/v1/services'],
  ...['apis/apps/v1/daemonsets', 'apis/apps/v1/deployments', 'apis/apps/v1/replicasets', 'api/v1/pods'],
];

const containersOf = (spec: KubeObject['spec']) =>
  ['initContainers', 'containers'].flatMap((list) => (spec?.[list] ?? []) as { name: string }[]);

async function dump({ kube, flags }: CommandContext): Promise<number> {
  const json = outputOf(flags).format === 'json';
  const render = json ? toTypedJson : (await machineFormat(kube, flags))!;
  // Empty for stdout, which "-" also selects.
  const folder = flags.string('output-directory').replace(/^-$/, '').replace(/\/$/, '');
  const { write } = kube.io.files;
  const put = async (name: string, content: string) => {
    if (!folder) kube.out(content);
    else if (write) await write(`${folder}/${name}`, content, { parents: true });
    else throw new CliError('this terminal has no writable file system');
  };
  const extension = outputOf(flags).format === 'yaml' ? 'yaml' : 'json';
  const show = async (path: string, name: string): Promise<ListObject> => {
    const list = await kube.client.json<ListObject>(path);
    const shown = { ...withoutManagedFields(list, flags), items: list.items.length > 0 ? list.items : null };
    await put(`${name}.${extension}`, render(asJson(shown)));
    return list;
  };
  await show('/api/v1/nodes', 'nodes');
  const allNamespaces = async () =>
    (await kube.client.json<ListObject>('/api/v1/namespaces')).items.map(({ metadata }) => metadata.name ?? '');
  const named = flags.list('namespaces').length > 0 ? flags.list('namespaces') : ['kube-system', kube.namespace];
  for (const namespace of flags.bool('all-namespaces') ? await allNamespaces() : named) {
    let pods: KubeObject[] = [];
    for (const each of dumped) {
      const { group, type } = /^(?<group>.*)\/(?<type>\w+)$/.exec(each)!.groups!;
      pods = (await show(`/${group}/namespaces/${namespace}/${type}`, `${namespace}/${type}`)).items;
    }
    for (const { metadata, spec } of pods)
      for (const { name } of containersOf(spec)) {
        const what = `logs for container ${name} of pod ${namespace}/${metadata.name}`;
        const log = await kube.client
          .request(apiPath`/api/v1/namespaces/${namespace}/pods/${metadata.name}/log`, { query: { container: name } })
          .then((response) => response.text())
          .catch((error: unknown) => `Request log error: ${messageOf(error)}\n`);
        await put(`${namespace}/${metadata.name}/logs.txt`, `==== START ${what} ====\n${log}==== END ${what} ====\n`);
      }
  }
  if (folder) kube.out(`Cluster info dumped to ${folder}\n`);
  return 0;
}

export const command: Command = {
  use: 'cluster-info [flags]',
  short: 'Display cluster information',
  arguments: 'none',
  commands: [
    {
      use: 'dump [flags]',
      short: 'Dump relevant information for debugging and diagnosis',
      flags: [
        ...printFlags.map((spec) => (spec.name === 'output' ? { ...spec, default: 'json' } : spec)),
        { ...allNamespacesFlag, usage: 'Dump every namespace.' },
        strings('namespaces', 'The namespaces to dump.'),
        text('output-directory', 'The output directory; defaults to stdout.'),
        duration('pod-running-timeout', 'How long to wait for a pod to run.', {
          default: '20s',
        }),
      ],
      ignoredFlags: { 'pod-running-timeout': 'logs are read immediately' },
      run: dump,
    },
  ],
  async run({ kube, args, usage }) {
    if (args.length > 0) throw usage(`unknown command ${JSON.stringify(args[0])}`);
    const context = contextOf(kube.config);
    const server = kube.config.value.clusters.find((each) => each.name === context?.cluster)?.server;
    if (!server) throw new CliError('no cluster is configured');
    const services = await kube.client.json<ListObject>('/api/v1/namespaces/kube-system/services', {
      query: { labelSelector: 'kubernetes.io/cluster-service=true' },
    });
    const green = '\u001b[0;32m';
    const yellow = '\u001b[0;33m';
    const reset = '\u001b[0m';
    const color = kube.io.tty !== undefined && kube.io.tty.prints !== false;
    const line = (name: string, url: string) =>
      kube.out(
        color ? `${green}${name}${reset} is running at ${yellow}${url}${reset}\n` : `${name} is running at ${url}\n`,
      );
    line('Kubernetes control plane', server);
    for (const service of services.items) {
      const name = service.metadata.labels?.['kubernetes.io/name'] || service.metadata.name || '';
      const ports = (at(service, 'spec', 'ports') ?? []) as { name?: string }[];
      const port = ports[0]?.name ? `:${ports[0].name}` : '';
      line(name, `${server}/api/v1/namespaces/kube-system/services/${service.metadata.name}${port}/proxy`);
    }
    kube.out("\nTo further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.\n");
    return 0;
  },
};
