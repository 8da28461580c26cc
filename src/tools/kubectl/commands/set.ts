// kubectl set image, env, resources, selector, serviceaccount and subject.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, type FlagSpec, strings, text } from '../../../base/command/flags.ts';
import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { joinErrors } from '../../../base/lib/errors.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import type { Container, EnvVar } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { patchSchemaOf } from '../apply/patch-schema.ts';
import { twoWayMergePatch, twoWayStrategicPatch } from '../apply/strategic.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { StatusError, throwAll } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { asJson, at, clone, groupVersion, type KubeObject, put } from '../object.ts';
import { findPath } from '../print/jsonpath.ts';
import { dryRunFlag, dryRunOf, printFlags, resultPrinter } from '../print/printer.ts';
import { amountsOf } from '../resource/amounts.ts';
import {
  fetchInfos,
  fileFlags,
  filenamesOf,
  type Info,
  localFlag,
  recursively,
  selectorFlag,
} from '../resource/builder.ts';
import { readText } from '../resource/files.ts';
import { fieldManagerFlag, patchObject, patchTypes } from '../resource/helper.ts';
import { parseLabelSelector } from '../resource/label-text.ts';
import { nameOf } from '../rest/discovery.ts';

const envRemoval = /^[A-Za-z_]\w*-$/;

const envAssignment = /^[\w.-]+=/;

const shared: FlagSpec[] = [
  ...fileFlags('update'),
  localFlag,
  ...printFlags,
  dryRunFlag,
  fieldManagerFlag('kubectl-set'),
  selectorFlag,
  bool('all', 'Select all objects of the type in the namespace.'),
];

/** The path of a kind's pod spec, if it has one. */
export function podSpecPath(kind: string): string[] | undefined {
  if (kind === 'Pod') return ['spec'];
  if (kind === 'CronJob') return ['spec', 'jobTemplate', 'spec', 'template', 'spec'];
  return ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job', 'ReplicationController'].includes(kind)
    ? ['spec', 'template', 'spec']
    : undefined;
}

function podSpec(object: KubeObject): {
  containers: Container[];
  initContainers?: Container[];
  serviceAccountName?: string;
} {
  const path = podSpecPath(object.kind);
  const spec = path && at(object, ...path);
  if (!spec) {
    const { group, version } = groupVersion(object.apiVersion);
    throw new CliError(
      `${nameOf({ kind: object.kind, group }, object.metadata.name ?? '')} the object is not a pod or does not have a pod template: *${version}.${object.kind}`,
    );
  }
  return spec as never;
}

/** How each subcommand introduces a rejected patch, with upstream's punctuation. */
const patchSubjects: Record<string, string> = {
  image: 'image update to pod template:',
  env: 'env update to pod template:',
  resources: 'resources update to pod template',
  serviceaccount: 'ServiceAccountName',
  subject: 'subjects to rolebinding:',
};

/** Applies `change` to each object and sends the resulting patch. */
async function update(
  context: CommandContext,
  targets: string[],
  operation: string,
  change: (object: KubeObject, info: Info) => void | Promise<void>,
): Promise<number> {
  const { kube, flags } = context;
  const local = flags.bool('local');
  const dryRun = local ? 'client' : dryRunOf(kube, flags);
  const print = await resultPrinter(kube, flags, local ? 'none' : dryRun);
  const { infos, errors } = await fetchInfos(kube, {
    args: targets,
    filenames: filenamesOf(flags),
    recursive: flags.bool('recursive'),
    selector: flags.string('selector'),
    all: flags.bool('all'),
    requireName: true,
    local,
  });
  const rethrowWithSubject = (error: unknown): never => {
    const subcommand = context.path.split(' ').at(-1)!;
    const what = patchSubjects[subcommand];
    throw what && error instanceof StatusError ? new CliError(`failed to patch ${what} ${error.message}`) : error;
  };
  for (const info of infos) {
    try {
      const after = clone(info.object);
      await change(after, info);
      const schema = local ? undefined : await patchSchemaOf(kube.io, kube.client, info.resource);
      const before = asJson(info.object) as never;
      const patch = schema
        ? twoWayStrategicPatch(before, asJson(after) as never, schema)
        : twoWayMergePatch(before, asJson(after) as never);
      if (Object.keys(patch).length === 0) continue;
      const patchType = schema ? patchTypes.strategic : patchTypes.merge;
      const options = { dryRun, fieldManager: flags.string('field-manager') };
      const shown =
        dryRun === 'client'
          ? after
          : await patchObject(kube, info, patchType, patch, options).catch(rethrowWithSubject);
      print(shown, operation);
    } catch (error) {
      errors.push(error);
    }
  }
  throwAll(errors);
  return 0;
}

/** KEY=, where KEY begins with something other than "/", not counting any leading dashes. */
const generalAssignment = /^[^/=]*[^/=-][^=]*=/;
/** NAME= or *=, where NAME may also be empty or consist of dashes. */
const containerAssignment = /^\*?[\w.-]*=/;
const isPair = (arg: string) => generalAssignment.test(arg) || containerAssignment.test(arg);

const image: Command = {
  use: 'image (-f FILENAME | TYPE NAME) CONTAINER_NAME_1=CONTAINER_IMAGE_1 ... CONTAINER_NAME_N=CONTAINER_IMAGE_N',
  short: 'Update the image of a pod template',
  arguments: 'workload',
  flags: shared,
  records: true,
  async run(context) {
    const first = context.args.findIndex(isPair);
    const targets = first < 0 ? context.args : context.args.slice(0, first);
    const misplaced = context.args.slice(targets.length).find((arg) => !arg.includes('='));
    if (misplaced !== undefined)
      throw new CliError(`all resources must be specified before image changes: ${misplaced}`);
    const pairs = (first < 0 ? [] : context.args.slice(first)).map(
      (each) => [each.slice(0, each.indexOf('=')), each.slice(each.indexOf('=') + 1)] as const,
    );
    // Upstream fetches the objects before it reports a missing image argument.
    if (pairs.length === 0 && targets.length > 0)
      throwAll(
        (await fetchInfos(context.kube, { args: targets, requireName: true, all: context.flags.bool('all') })).errors,
      );
    const errors: string[] = [];
    if (targets.length === 0 && filenamesOf(context.flags).length === 0)
      errors.push('one or more resources must be specified as <resource> <name> or <resource>/<name>');
    if (pairs.length === 0) errors.push('at least one image update is required');
    if (errors.length > 0) throw new CliError(joinErrors(errors));
    return await update(context, targets, 'image updated', (object) => {
      const spec = podSpec(object);
      for (const [name, value] of pairs) {
        const found = [...spec.containers, ...(spec.initContainers ?? [])].filter(
          (each) => name === '*' || each.name === name,
        );
        if (found.length === 0) throw new CliError(`unable to find container named ${JSON.stringify(name)}`);
        for (const container of found) container.image = value;
      }
    });
  },
};

function matchingContainers(spec: ReturnType<typeof podSpec>, pattern: string): Container[] {
  return [...spec.containers, ...(spec.initContainers ?? [])].filter((each) => matchesGlob(pattern, each.name));
}

const env: Command = {
  use: 'env RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N',
  short: 'Update environment variables on a pod template',
  arguments: 'workload',
  flags: [
    ...shared,
    text('containers', 'The names of containers in the selected pod templates to change - may use wildcards', {
      short: 'c',
      default: '*',
    }),
    array('env', 'Specify a key-value pair for an environment variable to set into each container.', { short: 'e' }),
    text('from', 'The name of a resource from which to inject environment variables'),
    text('prefix', 'Prefix to append to variable names'),
    strings('keys', 'Comma-separated list of keys to import from specified resource'),
    bool('list', 'If true, display the environment and any changes in the standard format.'),
    bool('resolve', 'If true, show secret or configmap references when listing variables.'),
    bool('overwrite', 'If true, allow environment to be overwritten.', { default: 'true' }),
  ],
  async run(context) {
    const { kube, flags, args } = context;
    const first = args.findIndex((arg) => arg === '-' || envAssignment.test(arg) || envRemoval.test(arg));
    const targets = first < 0 ? args : args.slice(0, first);
    const changeArgs = first < 0 ? [] : args.slice(first);
    const isChange = (each: string) => each.includes('=') || each.endsWith('-');
    if (!changeArgs.every(isChange))
      throw new CliError(`all resources must be specified before environment changes: ${args.join(' ')}`);
    const unknown = flags.list('env').find((each) => !isChange(each));
    if (unknown !== undefined) throw new CliError(`unknown environment variable: ${unknown}`);
    const given = [...changeArgs, ...flags.list('env')];
    const lines = given.includes('-') ? (await readText(kube.io, '-')).split(/\r?\n/) : [];
    const piped = lines.map((line) => line.replace(/#.*/, '')).filter((line) => line.includes('='));
    const changes = given.flatMap((each) => (each === '-' ? piped : each));
    if (targets.length === 0 && filenamesOf(flags).length === 0)
      throw new CliError('one or more resources must be specified as <resource> <name> or <resource>/<name>');
    const from = flags.string('from');
    const additions: EnvVar[] = changes
      .filter((each) => each.includes('='))
      .map((each) => ({
        name: flags.string('prefix') + each.slice(0, each.indexOf('=')),
        value: each.slice(each.indexOf('=') + 1),
      }));
    const removals = changes.filter((each) => !each.includes('=')).map((each) => each.slice(0, -1));
    if (from) {
      const { infos, errors } = await fetchInfos(kube, { args: [from] });
      throwAll(errors);
      for (const { object, name } of infos) {
        const wanted = flags.list('keys');
        for (const key of Object.keys((object['data'] ?? {}) as object).sort()) {
          if (wanted.length > 0 && !wanted.includes(key)) continue;
          const upper = key.toUpperCase().replace(/[^A-Z0-9_]/g, '_');
          const variable = `${flags.string('prefix')}${upper}`;
          if (upper !== key) kube.err(`Warning: key ${key} transferred to ${upper}\n`);
          additions.push({
            name: variable,
            valueFrom: object.kind === 'Secret' ? { secretKeyRef: { name, key } } : { configMapKeyRef: { name, key } },
          });
        }
      }
    }
    return await update(context, targets, 'env updated', async (object, info) => {
      const spec = podSpec(object);
      const containers = matchingContainers(spec, flags.string('containers'));
      if (containers.length === 0) {
        kube.err(
          `warning: ${object.kind}/${info.name} does not have any containers matching ${JSON.stringify(flags.string('containers'))}\n`,
        );
        return;
      }
      for (const container of containers) {
        const list = (container.env ?? []).filter((each) => !removals.includes(each.name));
        for (const addition of additions) {
          const at = list.findIndex((each) => each.name === addition.name);
          if (at >= 0 && !flags.bool('overwrite'))
            throw new CliError(
              `'${addition.name}' already has a value (${list[at]!.value ?? ''}), and --overwrite is false`,
            );
          if (at >= 0) list[at] = addition;
          else list.push(addition);
        }
        if (list.length > 0 || container.env) container.env = list;
        if (flags.bool('list')) {
          kube.out(`# ${info.resource.kind} ${info.name}, container ${container.name}\n`);
          for (const each of list) {
            const value =
              each.valueFrom && flags.bool('resolve') ? await resolveReference(kube, info, each) : each.value;
            kube.out(
              each.valueFrom && value === undefined
                ? `# ${each.name} from ${describeSource(each)}\n`
                : `${each.name}=${value ?? ''}\n`,
            );
          }
        }
      }
    });
  },
};

/** The value behind a reference to a ConfigMap, a Secret or a field of the object. */
async function resolveReference(
  kube: Kube,
  { namespace, object }: Info,
  { valueFrom }: EnvVar,
): Promise<string | undefined> {
  const read = async (kind: string, { name = '', key }: { name?: string; key: string }) =>
    at(await kube.client.json(apiPath`/api/v1/namespaces/${namespace || kube.namespace}/${kind}/${name}`), 'data', key);
  if (valueFrom?.configMapKeyRef) return String((await read('configmaps', valueFrom.configMapKeyRef)) ?? '');
  if (valueFrom?.secretKeyRef) return textOfBase64(String((await read('secrets', valueFrom.secretKeyRef)) ?? ''));
  if (valueFrom?.fieldRef) return findPath(valueFrom.fieldRef.fieldPath, asJson(object)).map(String).join(' ');
  return undefined;
}

function describeSource({ valueFrom }: EnvVar): string {
  if (valueFrom?.configMapKeyRef)
    return `configmap ${valueFrom.configMapKeyRef.name ?? ''}, key ${valueFrom.configMapKeyRef.key}`;
  if (valueFrom?.secretKeyRef) return `secret ${valueFrom.secretKeyRef.name ?? ''}, key ${valueFrom.secretKeyRef.key}`;
  if (valueFrom?.fieldRef) return `field path ${valueFrom.fieldRef.fieldPath}`;
  return `resource ${valueFrom?.resourceFieldRef?.resource ?? ''}`;
}

const resources: Command = {
  use: 'resources (-f FILENAME | TYPE NAME)  ([--limits=LIMITS & --requests=REQUESTS]',
  short: 'Update resource requests/limits on objects with pod templates',
  arguments: 'workload',
  flags: [
    ...shared,
    text('containers', 'The names of containers in the selected pod templates to change - may use wildcards', {
      short: 'c',
      default: '*',
    }),
    text('limits', 'The resource requirement limits for this container. For example, cpu=100m,memory=256Mi.'),
    text('requests', 'The resource requirement requests for this container. For example, cpu=100m,memory=256Mi.'),
  ],
  records: true,
  async run(context) {
    const { flags, args } = context;
    if (args.length === 0 && filenamesOf(flags).length === 0)
      throw new CliError('one or more resources must be specified as <resource> <name> or <resource>/<name>');
    if (!flags.string('limits') && !flags.string('requests'))
      throw new CliError('you must specify an update to requests or limits (in the form of --requests/--limits)');
    const amounts = { limits: amountsOf(flags.string('limits')), requests: amountsOf(flags.string('requests')) };
    return await update(context, args, 'resource requirements updated', (object) => {
      const containers = matchingContainers(podSpec(object), flags.string('containers'));
      if (containers.length === 0) throw new CliError(`unable to find container named ${flags.string('containers')}`);
      for (const container of containers) {
        const requirements = { ...container.resources };
        for (const kind of ['limits', 'requests'] as const) {
          const list = { ...(requirements[kind] as { [name: string]: string } | undefined) };
          for (const [name, value] of amounts[kind]) list[name] = value;
          if (Object.keys(list).length > 0) requirements[kind] = list;
          else delete requirements[kind];
        }
        container.resources = requirements;
      }
    });
  },
};

const selector: Command = {
  use: 'selector (-f FILENAME | TYPE NAME) EXPRESSIONS [--resource-version=version]',
  short: 'Set the selector on a resource',
  arguments: 'resource',
  flags: [
    ...shared.filter((spec) => !['selector', 'kustomize'].includes(spec.name)).map(recursively),
    text('resource-version', 'Update only if the object has this resourceVersion.'),
  ],
  records: true,
  async run(context) {
    const expressions = context.args.at(-1) ?? '';
    const minTargetArgs = filenamesOf(context.flags).length > 0 ? 0 : 1;
    if (context.args.length === 0) throw new CliError('one selector is required');
    if (context.args.length <= minTargetArgs) throw new CliError('a selector must be specified');
    const { matchLabels = {}, matchExpressions = [] } = parseLabelSelector(expressions);
    const version = context.flags.string('resource-version');
    return await update(context, context.args.slice(0, -1), 'selector updated', (object) => {
      if (matchExpressions.length > 0) {
        const shown = matchExpressions.map(
          ({ key, operator, values = [] }) => `{${key} ${operator} [${values.join(' ')}]}`,
        );
        throw new CliError(`match expression [${shown.join(' ')}] not supported on this object`);
      }
      if (object.kind !== 'Service') throw new CliError(`setting a selector is only supported for Services`);
      put(object, ['spec', 'selector'], matchLabels);
      // Makes the patch conditional on this resourceVersion.
      if (version) object.metadata.resourceVersion = version;
    });
  },
};

const serviceAccount: Command = {
  use: 'serviceaccount (-f FILENAME | TYPE NAME) SERVICE_ACCOUNT',
  aliases: ['sa'],
  short: 'Update the service account of a resource',
  arguments: 'workload',
  flags: shared.filter((spec) => spec.name !== 'selector'),
  records: true,
  async run(context) {
    if (context.args.length === 0) throw new CliError('serviceaccount is required');
    const name = context.args.at(-1)!;
    return await update(context, context.args.slice(0, -1), 'serviceaccount updated', (object) => {
      const spec = podSpec(object) as { serviceAccountName?: string; serviceAccount?: string };
      spec.serviceAccountName = name;
      if (spec.serviceAccount !== undefined) spec.serviceAccount = name;
    });
  },
};

const subject: Command = {
  use: 'subject (-f FILENAME | TYPE NAME) [--user=username] [--group=groupname] [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]',
  short: 'Update the user, group, or service account in a role binding or cluster role binding',
  arguments: 'resource',
  flags: [
    ...shared,
    array('user', 'Usernames to bind to the role.'),
    array('group', 'Groups to bind to the role.'),
    array('serviceaccount', 'Service accounts to bind to the role.'),
  ],
  async run(context) {
    const { flags } = context;
    const added = [
      ...flags.list('user').map((name) => ({ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name })),
      ...flags.list('group').map((name) => ({ apiGroup: 'rbac.authorization.k8s.io', kind: 'Group', name })),
      ...flags.list('serviceaccount').map((each) => ({
        kind: 'ServiceAccount',
        name: each.split(':')[1] ?? '',
        namespace: each.split(':')[0] ?? '',
      })),
    ];
    if (added.length === 0) throw new CliError('you must specify at least one value of user, group or serviceaccount');
    return await update(context, context.args, 'subjects updated', (object) => {
      const subjects = (object['subjects'] ?? []) as { kind: string; name: string; namespace?: string }[];
      const isBound = (candidate: (typeof added)[number]) => {
        const namespace = 'namespace' in candidate ? candidate.namespace : '';
        return subjects.some(
          (old) => old.kind === candidate.kind && old.name === candidate.name && (old.namespace ?? '') === namespace,
        );
      };
      object['subjects'] = [...subjects, ...added.filter((each) => !isBound(each))];
    });
  },
};

export const command: Command = {
  use: 'set SUBCOMMAND',
  short: 'Set specific features on objects',
  long: 'Configure application resources: change specific fields of existing objects.',
  commands: [env, image, resources, selector, serviceAccount, subject],
};
