// kubectl set, with its subcommands image, resources, selector, serviceaccount and subject.

import { CliError } from '../../../base/command/errors.ts';
import { array, text } from '../../../base/command/flags.ts';
import { joinErrors } from '../../../base/lib/errors.ts';
import type { Command } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import { put } from '../object.ts';
import { amountsOf } from '../resource/amounts.ts';
import { fetchInfos, filenamesOf, recursively } from '../resource/builder.ts';
import { parseLabelSelector } from '../resource/label-text.ts';
import { matchingContainers, podSpec } from '../resource/pod-spec.ts';
import { env } from './set-env.ts';
import { setFlags, update } from './set-update.ts';

/** KEY=, where KEY begins with something other than "/", not counting any leading dashes. */
const generalAssignment = /^[^/=]*[^/=-][^=]*=/;
/** NAME= or *=, where NAME may also be empty or consist of dashes. */
const containerAssignment = /^\*?[\w.-]*=/;
const isPair = (arg: string) => generalAssignment.test(arg) || containerAssignment.test(arg);

const image: Command = {
  use: 'image (-f FILENAME | TYPE NAME) CONTAINER_NAME_1=CONTAINER_IMAGE_1 ... CONTAINER_NAME_N=CONTAINER_IMAGE_N',
  short: 'Update the image of a pod template',
  arguments: 'workload',
  flags: setFlags,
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

const resources: Command = {
  use: 'resources (-f FILENAME | TYPE NAME)  ([--limits=LIMITS & --requests=REQUESTS]',
  short: 'Update resource requests/limits on objects with pod templates',
  arguments: 'workload',
  flags: [
    ...setFlags,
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
    ...setFlags.filter((spec) => !['selector', 'kustomize'].includes(spec.name)).map(recursively),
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
  flags: setFlags.filter((spec) => spec.name !== 'selector'),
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
    ...setFlags,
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
