// kubectl wait: until objects have a condition, a field, or are gone.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, duration } from '../../../base/command/flags.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import type { Command } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { asJson, at, type KubeObject } from '../object.ts';
import { findPath, relaxed } from '../print/jsonpath.ts';
import { printFlags, resultPrinter } from '../print/printer.ts';
import {
  allNamespacesFlag,
  type BuildOptions,
  fetchInfos,
  fieldSelectorFlag,
  fileFlags,
  filenamesOf,
  localFlag,
  recursively,
  resolveTargets,
  selectorFlag,
} from '../resource/builder.ts';
import { deadline, watchObject } from '../resource/watching.ts';

const oneWeekMs = 7 * 24 * 3_600_000;
/** jsonpath=EXPRESSION or jsonpath=EXPRESSION=VALUE. The expression may be quoted. */
const jsonPathGoal = /^jsonpath=(?:'|")?(?<expression>\{.*\}|[^=]+?)(?:'|")?(?:=(?<value>.*))?$/s;
const outerQuotes = /^['"]|['"]$/g;
const quotedValue = /^(['"])(?<content>.*)\1$/s;

interface Goal {
  /** Wait for objects that do not exist yet. */
  creation?: boolean;
  met(object: KubeObject | undefined): boolean;
  deletion: boolean;
}

function parseGoal(spec: string): Goal {
  if (spec.toLowerCase() === 'delete') return { deletion: true, met: (object) => object === undefined };
  if (spec.toLowerCase() === 'create')
    return { creation: true, deletion: false, met: (object) => object !== undefined };
  if (spec.startsWith('condition=')) {
    const [name, value = 'True'] = spec.slice('condition='.length).split('=') as [string, string | undefined];
    return {
      deletion: false,
      met(object) {
        const conditions = (at(object, 'status', 'conditions') ?? []) as {
          type: string;
          status: string;
          observedGeneration?: number;
        }[];
        const found = conditions.find((each) => each.type.toLowerCase() === name.toLowerCase());
        if (!found || found.status.toLowerCase() !== value.toLowerCase()) return false;
        const generation = object?.metadata.generation ?? 0;
        const observed = found.observedGeneration ?? Number(at(object, 'status', 'observedGeneration') ?? generation);
        return observed >= generation;
      },
    };
  }
  if (spec.startsWith('jsonpath=')) {
    const parts = jsonPathGoal.exec(spec)?.groups;
    if (!parts)
      throw new CliError(
        "jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or --for=jsonpath='{.status.readyReplicas}'",
      );
    const { expression = '', value } = parts;
    const path = relaxed(expression.replace(outerQuotes, ''));
    const wanted = value?.replace(quotedValue, '$<content>');
    return {
      deletion: false,
      met(object) {
        if (!object) return false;
        const found = findPath(path, asJson(object));
        if (found.length === 0) return false;
        if (found.length > 1) throw new CliError('given jsonpath expression matches more than one value');
        if (wanted === undefined) return true;
        if (typeof found[0] === 'object' && found[0] !== null)
          throw new CliError('jsonpath leads to a nested object or list which is not supported');
        return String(found[0]) === wanted;
      },
    };
  }
  throw new CliError(`unrecognized condition: ${JSON.stringify(spec)}`);
}

export const command: Command = {
  use: "wait ([-f FILENAME] | resource.group/resource.name | resource.group [(-l label | --all)]) [--for=create|--for=delete|--for condition=available|--for=jsonpath='{}'[=value]]",
  short: 'Experimental: Wait for a specific condition on one or many resources',
  arguments: 'resource',
  flags: [
    ...fileFlags('wait for')
      .filter((spec) => spec.name !== 'kustomize')
      .map(recursively),
    localFlag,
    ...printFlags,
    selectorFlag,
    fieldSelectorFlag,
    allNamespacesFlag,
    array(
      'for',
      "The condition to wait on: [create|delete|condition=condition-name[=condition-value]|jsonpath='{JSONPath expression}'=[JSONPath value]].",
    ),
    bool('all', 'Select all objects of the type in the namespace.'),
    duration('timeout', 'How long to wait; zero checks once, negative waits a week.', { default: '30s' }),
  ],
  async run({ kube, flags, args }) {
    const spec = flags.list('for');
    if (spec.length === 0) throw new CliError('unrecognized condition: ""');
    const goals = spec.map(parseGoal);
    const print = await resultPrinter(kube, flags);
    let timeoutMs = flags.duration('timeout');
    if (timeoutMs < 0) timeoutMs = oneWeekMs;
    const options = {
      args,
      filenames: filenamesOf(flags),
      recursive: flags.bool('recursive'),
      selector: flags.string('selector'),
      fieldSelector: flags.string('field-selector'),
      all: flags.bool('all'),
      allNamespaces: flags.bool('all-namespaces'),
      requireName: true,
      fromFiles: flags.bool('local'),
      ignoreNotFound: goals.every((goal) => goal.deletion),
    };
    if (goals.some((goal) => goal.creation)) await waitForCreation(kube, options, timeoutMs);
    const { infos, errors } = await fetchInfos(kube, options);
    throwAll(errors);
    if (infos.length === 0) {
      if (options.ignoreNotFound) return 0;
      throw new CliError('no matching resources found');
    }
    const pending = new Set(infos.map(({ object }) => object));
    const awaitsDeletion = goals.some((goal) => goal.deletion);
    const timer = deadline(kube, timeoutMs, awaitsDeletion ? undefined : () => [...pending]);
    const failed: unknown[] = [];
    try {
      for (const info of infos) {
        let last: KubeObject | undefined = info.object;
        let met = goals.every((goal) => goal.met(info.object));
        if (!met && timeoutMs > 0) {
          for await (const { object } of watchObject(kube, info, timer.signal)) {
            if (object) last = object;
            const replaced = object && object.metadata.uid !== info.object.metadata.uid;
            met = goals.every((goal) => goal.met(goal.deletion && replaced ? undefined : object));
            if (met) break;
          }
        }
        pending.delete(info.object);
        if (met) print(last, goals[0]!.deletion ? 'deleted' : 'condition met');
        else failed.push(new CliError(`timed out waiting for the condition on ${info.resource.name}/${info.name}`));
      }
    } finally {
      timer.cancel();
    }
    if (kube.signal?.aborted) return interruptedExitCode;
    throwAll(failed);
    return 0;
  },
};

/** Waits until every object that was named exists. */
async function waitForCreation(kube: Kube, options: BuildOptions, timeoutMs: number): Promise<void> {
  const { targets, errors } = await resolveTargets(kube, options);
  throwAll(errors);
  // At least 1 ms, because `deadline` takes 0 to mean no timeout.
  const timer = deadline(kube, Math.max(timeoutMs, 1));
  try {
    for (const { resource, namespace, name } of targets) {
      if (name === undefined) continue;
      let exists = false;
      for await (const { object } of watchObject(kube, { resource, namespace, name }, timer.signal)) {
        exists = object !== undefined;
        if (exists) break;
      }
      if (!exists) throw new CliError('timed out waiting for the condition');
    }
  } finally {
    timer.cancel();
  }
}
