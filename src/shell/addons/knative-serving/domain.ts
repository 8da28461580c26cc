// `kn domain`.

import { domainMappings, knativeServices, routes } from '../../../addons/knative-serving/api/resources.ts';
import type { DomainMapping, KnativeObject } from '../../../addons/knative-serving/api/types.ts';
import { text } from '../../../base/command/flags.ts';
import { type Resource, services } from '../../../kubernetes/client/index.ts';
import type { Command, CommandContext } from '../../../tools/kubectl/cli/command.ts';
import { singleName } from './arguments.ts';
import { clientFor } from './client.ts';
import { describeCommand, fields, section } from './describe.ts';
import { listFlags, listObjects, printList, readiness } from './list.ts';

const refFlag = text('ref', 'Target: [ksvc:]NAME, kroute:NAME or svc:NAME');
const targetKinds = new Map(Object.entries({ ksvc: knativeServices, kroute: routes, svc: services }));

async function resolveReference({ kube, flags }: CommandContext): Promise<DomainMapping['spec']['ref']> {
  const value = flags.string('ref');
  if (!value) throw new Error('required flag(s) "ref" not set');
  const [prefix = '', name = '', namespace = kube.namespace] = value.includes(':') ? value.split(':') : ['ksvc', value];
  const resource = targetKinds.get(prefix);
  if (!resource) throw new Error(`unsupported sink prefix: '${prefix}'`);
  const client = clientFor(kube, resource as Resource<KnativeObject>, namespace);
  await client.get(name);
  return { ...client.type, name, namespace };
}

function writeCommand(
  verb: 'Create' | 'Update' | 'Delete',
  flags: Command['flags'],
  write: (name: string, context: CommandContext) => Promise<unknown>,
): Command {
  return {
    use: `${verb.toLowerCase()} NAME`,
    short: `${verb} a domain mapping`,
    flags,
    async run(context) {
      const name = singleName(context);
      await write(name, context);
      context.kube.out(`Domain mapping '${name}' ${verb.toLowerCase()}d in namespace '${context.kube.namespace}'.\n`);
    },
  };
}

const create = writeCommand(
  'Create',
  [refFlag, text('tls', 'Secret with the TLS certificate')],
  async (name, context) => {
    const secretName = context.flags.string('tls');
    const spec = { ref: await resolveReference(context), ...(secretName && { tls: { secretName } }) };
    await clientFor(context.kube, domainMappings).create({ metadata: { name }, spec });
  },
);

const update = writeCommand('Update', [refFlag], async (name, context) => {
  const ref = await resolveReference(context);
  await clientFor(context.kube, domainMappings).update(name, ({ spec }) => Object.assign(spec, { ref }));
});

const remove = writeCommand('Delete', undefined, (name, { kube }) => clientFor(kube, domainMappings).delete(name));

const urlOf = ({ status }: DomainMapping) => status?.url;

const list: Command = {
  use: 'list',
  aliases: ['ls'],
  short: 'List domain mappings',
  flags: listFlags,
  async run(context) {
    await printList(context, domainMappings, await listObjects(context, domainMappings), {
      URL: urlOf,
      READY: readiness,
      KSVC: ({ spec }) => spec.ref.name,
    });
  },
};

const describe = describeCommand(
  domainMappings,
  ({ spec: { ref }, status }) => [
    '',
    ...fields({ URL: status?.url }),
    ...section('Reference', fields({ APIVersion: ref.apiVersion, Kind: ref.kind, Name: ref.name })),
  ],
  urlOf,
);

export const domain: Command = {
  use: 'domain',
  aliases: ['domains'],
  short: 'Manage domain mappings',
  commands: [create, remove, describe, list, update],
};
