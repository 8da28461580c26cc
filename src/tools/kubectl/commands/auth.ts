// kubectl auth can-i, whoami and reconcile.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { bool } from '../../../base/command/flags.ts';
import { alignTabs, tableTabs } from '../../../base/command/tabwriter.ts';
import type { Json } from '../../../base/env/env.ts';
import { compareStrings } from '../../../base/lib/compare-strings.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { isNotFound, StatusError, throwAll } from '../cli/errors.ts';
import { asJson, at, clone, type KubeObject } from '../object.ts';
import {
  dryRunFlag,
  dryRunOf,
  machineFormat,
  outputOf,
  printFlags,
  resultPrinter,
  withoutManagedFields,
} from '../print/printer.ts';
import { toTypedJson } from '../print/typed-order.ts';
import { allNamespacesFlag, fileFlags, filenamesOf, subresourceFlag, targetsOfFiles } from '../resource/builder.ts';
import { createObject, replaceObject } from '../resource/helper.ts';
import { type Rule, ruleText, uncoveredRules } from '../resource/rules.ts';
import { pathOf } from '../rest/discovery.ts';
import { standardVerbs } from './create-policy.ts';

async function list({ kube, flags }: CommandContext): Promise<number> {
  const body = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectRulesReview',
    metadata: {},
    spec: { namespace: kube.namespace },
  };
  const review = await kube.client.json('/apis/authorization.k8s.io/v1/selfsubjectrulesreviews', {
    method: 'POST',
    body,
  });
  const resourceRules = (at(review, 'status', 'resourceRules') ?? []) as {
    apiGroups?: string[];
    resources?: string[];
    resourceNames?: string[];
    verbs: string[];
  }[];
  const nonResourceRules = (at(review, 'status', 'nonResourceRules') ?? []) as {
    nonResourceURLs?: string[];
    verbs: string[];
  }[];
  const rows: { key: string; cells: string[] }[] = [];
  const add = (verbs: string[], group: string, resource: string, names: string[], url: string) => {
    const [base, sub] = resource.split('/');
    const suffix = sub ? `/${sub}` : '';
    const shown = group === '' ? resource : `${base}.${group}${suffix}`;
    const list = (values: string[]) => `[${values.join(' ')}]`;
    const key = `${list(verbs)},APIGroups:[${group}],Resources:[${resource}],ResourceNames:${list(names)},URLs:[${url}]`;
    rows.push({
      key: resource ? key : `${list(verbs)},APIGroups:[],URLs:[${url}]`,
      cells: [shown, `[${url}]`, list(names), list(verbs)],
    });
  };
  // several rules about one resource are shown as one
  const joined = new Map<string, { verbs: string[]; group: string; resource: string; names: string[] }>();
  for (const { verbs, apiGroups = [''], resources = [], resourceNames: names = [] } of resourceRules) {
    for (const group of apiGroups) {
      for (const resource of resources) {
        const key = JSON.stringify([group, resource, names]);
        const earlierVerbs = joined.get(key)?.verbs ?? [];
        joined.set(key, { verbs: [...new Set([...earlierVerbs, ...verbs])], group, resource, names });
      }
    }
  }
  for (const { verbs, group, resource, names } of joined.values()) add(verbs, group, resource, names, '');
  for (const rule of nonResourceRules) for (const url of rule.nonResourceURLs ?? []) add(rule.verbs, '', '', [], url);
  rows.sort((a, b) => compareStrings(a.key, b.key));
  const lines = rows.map(({ cells }) => cells.join('\t'));
  if (!flags.bool('no-headers')) lines.unshift('Resources\tNon-Resource URLs\tResource Names\tVerbs');
  kube.out(alignTabs(`${lines.join('\n')}\n`, tableTabs));
  return 0;
}

const pathVerbs = ['get', 'put', 'post', 'head', 'options', 'delete', 'patch', '*'];

/** The spec of an access review for TYPE or TYPE/NAME. Warns about an unknown or cluster-scoped type. */
async function resourceSpec(
  { kube, flags }: CommandContext,
  verb: string,
  target: string,
): Promise<{ [key: string]: Json }> {
  const [type, name] = target.split('/') as [string, string | undefined];
  // The access review works for an unknown type too, so a failure gives only the warning below.
  const known = type === '*' ? undefined : await kube.discovery.find(type).catch(() => undefined);
  const [base = '', ...group] = type.split('.');
  if (!known && !['*', 'users', 'groups'].includes(type)) {
    const inGroup = group.length > 0 ? ` in group '${group.join('.')}'` : '';
    kube.err(`Warning: the server doesn't have a resource type '${base}'${inGroup}\n\n`);
  }
  if (known && !known.namespaced && !flags.bool('all-namespaces')) {
    const inGroup = known.group ? ` in group '${known.group}'` : '';
    kube.err(`Warning: resource '${known.name}' is not namespace scoped${inGroup}\n\n`);
  }
  return {
    resourceAttributes: {
      ...(flags.bool('all-namespaces') ? {} : { namespace: kube.namespace }),
      verb,
      ...(known?.group ? { group: known.group } : {}),
      resource: known?.name ?? type,
      ...(flags.string('subresource') ? { subresource: flags.string('subresource') } : {}),
      ...(name ? { name } : {}),
    },
  };
}

const canI: Command = {
  use: 'can-i VERB [TYPE | TYPE/NAME | NONRESOURCEURL]',
  short: 'Check whether an action is allowed',
  flags: [
    allNamespacesFlag,
    subresourceFlag,
    bool('list', 'Print all allowed actions.'),
    bool('no-headers', "Don't print headers."),
    bool('quiet', 'Suppress output and just return the exit code.', { short: 'q' }),
  ],
  async run(context) {
    const { kube, flags, args } = context;
    if (flags.bool('list')) {
      if (args.length > 0) throw new CliError('list option must be specified with no arguments');
      return await list(context);
    }
    if (args.length !== 2)
      throw new CliError(
        "you must specify two arguments: verb resource or verb resource/resourceName.\nSee 'kubectl auth can-i -h' for help and examples.",
      );
    const [verb, target] = args as [string, string];
    const isUrl = target.startsWith('/');
    const spec = isUrl ? { nonResourceAttributes: { path: target, verb } } : await resourceSpec(context, verb, target);
    const verbs = isUrl ? pathVerbs : standardVerbs;
    if (!verbs.includes(verb)) kube.err(`Warning: verb '${verb}' is not a known verb\n\n`);
    const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', metadata: {}, spec };
    const review = await kube.client.json('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', {
      method: 'POST',
      body,
    });
    const allowed = at(review, 'status', 'allowed') === true;
    if (!flags.bool('quiet')) {
      const reason = String(at(review, 'status', 'reason') ?? '');
      const failure = String(at(review, 'status', 'evaluationError') ?? '');
      const denial = ['no', reason, failure].filter((part) => part !== '').join(' - ');
      kube.out(allowed ? 'yes\n' : `${denial}\n`);
    }
    if (!allowed) throw new PlainError('', 1);
    return 0;
  },
};

const whoami: Command = {
  use: 'whoami',
  short: 'Experimental: Check self subject attributes',
  flags: printFlags,
  async run({ kube, flags }) {
    const body = {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'SelfSubjectReview',
      metadata: {},
      status: { userInfo: {} },
    };
    const review = await kube.client
      .json<KubeObject>('/apis/authentication.k8s.io/v1/selfsubjectreviews', {
        method: 'POST',
        body,
      })
      .catch((error) => {
        if (!(error instanceof StatusError) || error.reason !== 'Forbidden') throw error;
        throw new CliError(
          'the selfsubjectreviews API is not enabled in the cluster or you do not have permission to call it',
        );
      });
    if (outputOf(flags).format !== '') {
      const render = outputOf(flags).format === 'json' ? toTypedJson : (await machineFormat(kube, flags))!;
      kube.out(render(asJson(withoutManagedFields(review, flags))));
      return 0;
    }
    const user = (at(review, 'status', 'userInfo') ?? {}) as {
      username?: string;
      uid?: string;
      groups?: string[];
      extra?: { [key: string]: string[] };
    };
    const lines = ['ATTRIBUTE\tVALUE', `Username\t${user.username ?? ''}`];
    if (user.uid) lines.push(`UID\t${user.uid}`);
    if (user.groups?.length) lines.push(`Groups\t[${user.groups.join(' ')}]`);
    for (const key of Object.keys(user.extra ?? {}).sort())
      lines.push(`Extra: ${key}\t[${user.extra![key]!.join(' ')}]`);
    kube.out(alignTabs(`${lines.join('\n')}\n`, tableTabs));
    return 0;
  },
};

const rulesKinds = ['Role', 'ClusterRole', 'RoleBinding', 'ClusterRoleBinding'];

interface Subject {
  kind: string;
  apiGroup?: string;
  name: string;
  namespace?: string;
}
const subjectText = (each: Subject) =>
  `{Kind:${each.kind} APIGroup:${each.apiGroup ?? ''} Name:${each.name} Namespace:${each.namespace ?? ''}}`;
const missingSubjects = (given: Subject[], wanted: Subject[]) =>
  wanted.filter((each) => !given.some((one) => subjectText(one) === subjectText(each)));

/** The missing and extra rules or subjects, in upstream's format, and the desired list. */
function difference(live: KubeObject | undefined, object: KubeObject, removesExtra: boolean) {
  if (object.kind.endsWith('Binding')) {
    const have = (live?.['subjects'] ?? []) as Subject[];
    const want = (object['subjects'] ?? []) as Subject[];
    const missing = missingSubjects(have, want);
    const extra = removesExtra ? missingSubjects(want, have) : [];
    return {
      missing: missing.map(subjectText),
      extra: extra.map(subjectText),
      desired: removesExtra ? want : [...have, ...missing],
    };
  }
  const have = (live?.['rules'] ?? []) as Rule[];
  const want = (object['rules'] ?? []) as Rule[];
  const missing = live ? uncoveredRules(have, want) : want;
  const extra = removesExtra ? uncoveredRules(want, have) : [];
  return {
    missing: missing.map(ruleText),
    extra: extra.map(ruleText),
    desired: removesExtra ? want : [...have, ...missing],
  };
}

function reportSection(title: string, lines: string[]): string {
  if (lines.length === 0) return '';
  const body = lines.map((line) => `\t\t${line}\n`).join('');
  return `\t${title}:\n${body}`;
}

const reconcile: Command = {
  use: 'reconcile -f FILENAME',
  short: 'Reconciles rules for RBAC role, role binding, cluster role, and cluster role binding objects',
  arguments: 'file',
  flags: [
    ...fileFlags('reconcile'),
    ...printFlags,
    dryRunFlag,
    bool('remove-extra-permissions', 'Remove permissions that the file does not have.'),
    bool('remove-extra-subjects', 'Remove subjects that the file does not have.'),
  ],
  async run({ kube, flags }) {
    const dryRun = dryRunOf(kube, flags);
    const print = await resultPrinter(kube, flags, dryRun);
    if (filenamesOf(flags).length === 0) throw new CliError('must specify one of -f and -k');
    const { targets, errors } = await targetsOfFiles(kube, filenamesOf(flags), flags.bool('recursive'));
    for (const target of targets) {
      try {
        const { resource, namespace, object } = target;
        const name = object.metadata.name ?? '';
        if (!rulesKinds.includes(resource.kind)) continue;
        const live = await kube.client.json<KubeObject>(pathOf(resource, namespace, name)).catch((error: unknown) => {
          if (isNotFound(error)) return undefined;
          throw error;
        });
        const field = resource.kind.endsWith('Binding') ? 'subjects' : 'rules';
        const removesExtra = flags.bool(field === 'rules' ? 'remove-extra-permissions' : 'remove-extra-subjects');
        const { missing, extra, desired } = difference(live, object, removesExtra);
        const after = live ? { ...clone(live), [field]: desired } : object;
        const changed = !live || missing.length + extra.length > 0;
        const write = () =>
          live
            ? replaceObject(kube, { resource, namespace, name }, after, { dryRun })
            : createObject(kube, resource, namespace, after, { dryRun });
        print(changed && dryRun !== 'client' ? await write() : after, 'reconciled');
        if (!changed) continue;
        const operation = live ? 'update' : 'create';
        const added = reportSection(`missing ${field} added`, missing);
        const removed = reportSection(`extra ${field} removed`, extra);
        kube.err(`\treconciliation required ${operation}\n${added}${removed}`);
      } catch (error) {
        errors.push(error);
      }
    }
    throwAll(errors);
    return 0;
  },
};

export const command: Command = { use: 'auth', short: 'Inspect authorization', commands: [canI, reconcile, whoami] };
