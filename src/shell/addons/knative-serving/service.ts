// `kn service`.

import { annotationKeys } from '../../../addons/knative-serving/api/names.ts';
import { knativeServices } from '../../../addons/knative-serving/api/resources.ts';
import type { KnativeService } from '../../../addons/knative-serving/api/types.ts';
import { bool, text } from '../../../base/command/flags.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import { applyClientSide } from '../../../tools/kubectl/apply/client-side.ts';
import type { Command, CommandContext } from '../../../tools/kubectl/cli/command.ts';
import { at, type Metadata } from '../../../tools/kubectl/object.ts';
import { parseDocuments } from '../../../tools/kubectl/resource/documents.ts';
import { readText } from '../../../tools/kubectl/resource/files.ts';
import { changeMap, singleName } from './arguments.ts';
import { clientFor, writeOptions } from './client.ts';
import { listFlags, listObjects, printList, statusColumns } from './list.ts';
import { describeService } from './service-describe.ts';
import { editService, serviceFlags } from './service-flags.ts';
import { editTraffic, tagFlag, trafficFlags } from './traffic.ts';
import { deleteAll, deleteFlags, readinessFlags, shouldWait, waitFlags, waitForService } from './wait.ts';

const fileFlag = text('filename', 'Manifest to start from; other flags modify it', { short: 'f' });

/** The Service of --filename, or else an empty one. */
async function baseService(context: CommandContext): Promise<KnativeService> {
  const { kube, flags, args, path } = context;
  const { namespace } = kube;
  const file = flags.string('filename');
  if (!file) {
    const name = singleName(context);
    if (!flags.string('image'))
      throw new Error(`'${path.replace('kn ', '')}' requires the image name to run provided with the --image option`);
    return { metadata: { name, namespace }, spec: { template: { spec: { containers: [{ name: '' }] } } } };
  }
  const [document, ...others] = parseDocuments(await readText(kube.io, file), file);
  if (at(document, 'kind') !== 'Service' || !at(document, 'spec', 'template', 'spec', 'containers', 0))
    throw new Error(`${file} does not start with a Knative Service that has spec.template.spec.containers`);
  if (others.length > 0) kube.err(`Warning: only the first document of ${file} is used\n`);
  const service = document as unknown as KnativeService;
  const name = service.metadata?.name || args[0];
  if (!name) throw new Error('no service name provided in command parameter or file');
  if (args[0] && args[0] !== name)
    throw new Error(`provided service name '${args[0]}' doesn't match name from file '${name}'`);
  return { ...service, metadata: { ...service.metadata, name, namespace } };
}

const headings = {
  created: 'Creating service',
  replaced: 'Replacing service',
  applied: 'Applying service',
  updated: 'Updating Service',
};

function urlMessage({ metadata, status }: KnativeService, verb: string, previous: KnativeService): string {
  const latest = status?.latestReadyRevisionName ?? '';
  const unchanged = latest === (previous.status?.latestReadyRevisionName ?? '');
  const outcome = unchanged ? `with latest revision '${latest}' (unchanged)` : `${verb} to latest revision '${latest}'`;
  return `Service '${metadata.name}' ${outcome} is available at URL:\n${status?.url ?? ''}\n`;
}

/** `written` still has the status from before the change. */
async function reportChange(
  context: CommandContext,
  written: KnativeService,
  verb: keyof typeof headings,
): Promise<void> {
  const { kube, flags } = context;
  const { name } = written.metadata;
  if (!shouldWait(flags)) return kube.out(`Service '${name}' ${verb} in namespace '${kube.namespace}'.\n`);
  kube.out(`${headings[verb]} '${name}' in namespace '${kube.namespace}':\n\n`);
  kube.out(`\n${urlMessage(await waitForService(context, name), verb, written)}`);
}

function replaceWith(current: KnativeService, { metadata, spec }: KnativeService): void {
  const { creator, lastModifier } = annotationKeys;
  current.spec = spec;
  current.metadata.labels = metadata.labels;
  current.metadata.annotations = changeMap(
    metadata.annotations,
    [creator, lastModifier].map((key) => [key, current.metadata.annotations?.[key]]),
  );
}

const create: Command = {
  use: 'create NAME --image IMAGE',
  short: 'Create a service',
  examples: [
    'kn service create greeter --image ghcr.io/knative/helloworld-go --env TARGET=you',
    'kn service create web --image nginx --port 80 --scale 1..3',
  ],
  flags: [...serviceFlags, ...waitFlags, fileFlag, tagFlag, bool('force', 'Replace the service if it exists')],
  async run(context) {
    const { kube, flags } = context;
    const client = clientFor(kube, knativeServices);
    const desired = await baseService(context);
    const { name, namespace } = desired.metadata;
    editService(desired, flags, kube.io.clock.now());
    editTraffic(desired, flags);
    if (!(await client.find(name))) {
      await reportChange(context, await client.create(desired), 'created');
      return;
    }
    if (!flags.bool('force'))
      throw new Error(
        `cannot create service '${name}' in namespace '${namespace}' because the service already exists and no --force option was given`,
      );
    const { object, changed } = await client.update(name, (current) => replaceWith(current, desired));
    if (changed) await reportChange(context, object, 'replaced');
    else kube.out(`Service '${name}' replaced in namespace '${namespace}' (unchanged).\n`);
  },
};

const update: Command = {
  use: 'update NAME',
  short: 'Update a service',
  examples: [
    'kn service update greeter --env TARGET=everyone',
    'kn service update greeter --tag @latest=canary --traffic greeter-00001=90,canary=10',
  ],
  flags: [...serviceFlags, ...waitFlags, ...trafficFlags],
  async run(context) {
    const { kube, flags } = context;
    if (flags.given.length === 0) throw new Error('flag(s) not set\nUsage: update NAME');
    const name = singleName(context);
    const { object, changed } = await clientFor(kube, knativeServices).update(name, (current) => {
      editService(current, flags, kube.io.clock.now());
      editTraffic(current, flags);
    });
    if (changed) await reportChange(context, object, 'updated');
    else kube.out(`Service '${name}' updated in namespace '${kube.namespace}'.\nNo new revision has been created.\n`);
  },
};

const apply: Command = {
  use: 'apply NAME --image IMAGE',
  short: 'Create or update a service from a complete declaration',
  flags: [...serviceFlags, ...waitFlags, fileFlag],
  async run(context) {
    const { kube, flags } = context;
    const client = clientFor(kube, knativeServices);
    const desired = await baseService(context);
    editService(desired, flags);
    const { name } = desired.metadata;
    const before = await client.find(name);
    // Drops undefined fields, which the three-way merge would treat as present.
    const object = JSON.parse(JSON.stringify({ ...client.type, ...desired }));
    const result = await applyClientSide(
      kube,
      { resource: client.resource, namespace: kube.namespace, object, source: '' },
      writeOptions,
    );
    const state = ({ generation, labels, annotations }: Metadata | KnativeService['metadata']) => [
      generation,
      labels,
      annotations,
    ];
    if (before && semanticEqual(state(before.metadata), state(result.object.metadata)))
      kube.out(`No changes to apply to service '${name}'.\n${urlMessage(before, 'applied', before)}`);
    else await reportChange(context, before ?? desired, before ? 'applied' : 'created');
  },
};

const list: Command = {
  use: 'list [NAME]',
  aliases: ['ls'],
  short: 'List services',
  flags: listFlags,
  async run(context) {
    await printList(context, knativeServices, await listObjects(context, knativeServices), {
      URL: ({ status }) => status?.url,
      LATEST: ({ status }) => status?.latestReadyRevisionName,
      ...statusColumns,
    });
  },
};

const remove: Command = {
  use: 'delete NAME [NAME ...]',
  short: 'Delete services',
  flags: [...deleteFlags, bool('all', 'Delete all services in the namespace')],
  async run(context) {
    const { kube, flags, args } = context;
    const all = flags.bool('all');
    if (all && args.length > 0) throw new Error("'service delete' with --all flag requires no arguments");
    if (!all && args.length === 0) throw new Error("'service delete' requires the service name(s)");
    const names = all ? (await clientFor(kube, knativeServices).list()).map(({ metadata }) => metadata.name) : args;
    if (names.length === 0) kube.out('No services found.\n');
    await deleteAll(context, knativeServices, names, 'successfully deleted');
  },
};

const wait: Command = {
  use: 'wait NAME',
  short: 'Wait for a service to be ready',
  flags: readinessFlags,
  async run(context) {
    const { kube } = context;
    const name = singleName(context);
    kube.out(`Waiting for Service '${name}' in namespace '${kube.namespace}':\n\n`);
    await waitForService(context, name);
    kube.out(`\nService '${name}' in namespace '${kube.namespace}' is ready.\n`);
  },
};

export const service: Command = {
  use: 'service',
  aliases: ['ksvc', 'services'],
  short: 'Manage Knative services',
  commands: [apply, create, remove, describeService, list, update, wait],
};
