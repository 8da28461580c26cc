// kubectl taint: key=value:effect adds a taint to nodes, and key:effect- or key- removes it.

import { CliError } from '../../../base/command/errors.ts';
import { bool } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Taint } from '../../../kubernetes/api/generated/types.ts';
import { isQualifiedName, isValidLabelValue } from '../../../kubernetes/api/names.ts';
import type { Command } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import { asJson, at, clone, put } from '../object.ts';
import { dryRunFlag, dryRunOf, printFlags, resultPrinter } from '../print/printer.ts';
import { fetchInfos, selectorFlag } from '../resource/builder.ts';
import { fieldManagerFlag, fieldValidation, patchObject, patchTypes, validateFlag } from '../resource/helper.ts';

const nodePrefix = /^nodes?\//;

const taintPunctuation = /[=:]|-$/;

const nodeTarget = /^(nodes?|no)$/;

const effects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];
const taintSyntax = /^(?<key>[^=:]+)(?:=(?<value>[^:]*))?(?::(?<effect>.*))?$/;

const isTaintSpec = (arg: string) => taintPunctuation.test(arg) && !nodePrefix.test(arg);

function notFoundMessage({ key, effect }: Taint): string {
  const name = effect ? `${key}:${effect}` : key;
  return `taint ${JSON.stringify(name)} not found`;
}

function operationOf(add: Taint[], remove: Taint[]): string {
  if (remove.length === 0) return 'tainted';
  return add.length === 0 ? 'untainted' : 'modified';
}

function parse(spec: string): { taint: Taint; remove: boolean } {
  const remove = spec.endsWith('-');
  const text = remove ? spec.slice(0, -1) : spec;
  const parts = taintSyntax.exec(text)?.groups;
  if (!parts) throw new CliError(`invalid taint spec: ${spec}`);
  const { key = '', value, effect = '' } = parts;
  if (!remove && !effect) {
    // Without an effect, the whole text is validated as the key.
    const problems = isQualifiedName(text);
    const details = problems.length > 0 ? `, ${problems.join('; ')}` : '';
    throw new CliError(`invalid taint spec: ${spec}${details}`);
  }
  const keyProblems = isQualifiedName(key);
  if (keyProblems.length > 0) throw new CliError(`invalid taint spec: ${spec}, ${keyProblems.join('; ')}`);
  const valueProblems = isValidLabelValue(value ?? '');
  if (valueProblems.length > 0) throw new CliError(`invalid taint spec: ${spec}, ${valueProblems.join('; ')}`);
  if (effect && !effects.includes(effect))
    throw new CliError(`invalid taint effect: ${effect}, unsupported taint effect`);
  return { taint: { key, ...(value ? { value } : {}), effect } as Taint, remove };
}

export const command: Command = {
  use: 'taint NODE NAME KEY_1=VAL_1:TAINT_EFFECT_1 ... KEY_N=VAL_N:TAINT_EFFECT_N',
  short: 'Update the taints on one or more nodes',
  arguments: 'resource',
  flags: [
    ...printFlags,
    dryRunFlag,
    fieldManagerFlag('kubectl-taint'),
    validateFlag,
    selectorFlag,
    bool('all', 'Select all nodes in the cluster'),
    bool('overwrite', 'Allow taints to be overwritten.'),
  ],
  async run({ kube, flags, args, usage }) {
    const first = args.findIndex(isTaintSpec);
    const targets = first < 0 ? args : args.slice(0, first);
    const specs = first < 0 ? [] : args.slice(first);
    if (targets.length === 0) throw new CliError('one or more resources must be specified as <resource> <name>');
    if (specs.length === 0) throw new CliError('at least one taint update is required');
    if (targets[0]!.includes('/')) {
      kube.err(`the server doesn't have a resource type "${targets[0]}"\n`);
      kube.io.hint?.(`Write "${targets[0]!.replace('/', ' ')}", with a space.`);
      return 1;
    }
    if (!nodeTarget.test(targets[0]!))
      throw new CliError(`invalid resource type ${targets[0]}, only node types are supported`);
    let changes: { taint: Taint; remove: boolean }[];
    try {
      changes = specs.map(parse);
    } catch (error) {
      throw usage(messageOf(error));
    }
    const add = changes.filter((each) => !each.remove).map((each) => each.taint);
    const duplicate = add.find(
      (taint, i) => add.findIndex((one) => one.key === taint.key && one.effect === taint.effect) < i,
    );
    if (duplicate) {
      throw usage(
        `duplicated taints with the same key and effect: {${duplicate.key} ${duplicate.value ?? ''} ${duplicate.effect} <nil>}`,
      );
    }
    const remove = changes.filter((each) => each.remove).map((each) => each.taint);
    const dryRun = dryRunOf(kube, flags);
    // Upstream's output does not mention a dry run.
    const print = await resultPrinter(kube, flags);
    const { infos, errors } = await fetchInfos(kube, {
      args: targets,
      selector: flags.string('selector'),
      all: flags.bool('all'),
      requireName: true,
    });
    for (const info of infos) {
      try {
        const before = (at(info.object, 'spec', 'taints') ?? []) as unknown as Taint[];
        // A given taint without an effect matches every effect of its key.
        const matches = (existing: Taint, given: Taint) =>
          existing.key === given.key && (existing.effect === given.effect || given.effect === '');
        const conflicting = add.filter((taint) => before.some((each) => matches(each, taint)));
        if (conflicting.length > 0 && !flags.bool('overwrite')) {
          const keys = conflicting.map((taint) => taint.key).join(', ');
          throw new CliError(
            `node ${info.name} already has ${keys} taint(s) with same effect(s) and --overwrite is false`,
          );
        }
        const missing = remove.filter((taint) => !before.some((each) => matches(each, taint)));
        if (missing.length > 0) throw new CliError(missing.map(notFoundMessage).join(', '));

        const retained = before.filter(
          (each) => !add.some((taint) => matches(each, taint)) && !remove.some((taint) => matches(each, taint)),
        );
        const taints = [...add, ...retained];
        const operation = flags.bool('overwrite') ? 'modified' : operationOf(add, remove);
        let shown = clone(info.object);
        put(shown, ['spec', 'taints'], asJson(taints));
        if (dryRun !== 'client') {
          shown = await patchObject(
            kube,
            info,
            patchTypes.merge,
            { spec: { taints: taints.length > 0 ? taints : null } },
            { dryRun, fieldManager: flags.string('field-manager'), validation: fieldValidation(flags) },
          );
        }
        print(shown, operation);
      } catch (error) {
        errors.push(error);
      }
    }
    throwAll(errors);
    return 0;
  },
};
