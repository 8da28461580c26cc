// Assertions that something is still as it was set up. They compare with the task's own files, so a change
// that was undone costs nothing.

import { deepEqual } from '../../src/base/lib/deep-equal.ts';
import { isObject } from '../../src/base/lib/is-object.ts';
import type { Container, ObjectMeta, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { formatLabels } from '../../src/kubernetes/api/selection/labels.ts';
import type { Look } from '../../src/lessons/check.ts';
import { given, must, original, rolledOut, sameImage, taskFiles, templateOf } from './criteria.ts';

/** Members by path suffix, or undefined for a value that is compared whole. Named list items may be in any order. */
function membersOf(value: unknown): Map<string, unknown> | undefined {
  if (value === undefined || value === null) return new Map();
  if (Array.isArray(value)) {
    if (!value.every(isObject)) return undefined;
    const items = new Map<string, unknown>();
    for (const [index, item] of value.entries()) {
      const key = item['mountPath'] ?? item['name'] ?? index;
      items.set(`[${key}]`, item);
    }
    return items;
  }
  if (!isObject(value)) return undefined;
  return new Map(Object.entries(value).map(([key, each]) => [`.${key}`, each]));
}

/** Asserts that two JSON values are equal, and names the first field that differs. Empty maps and lists equal none. */
export function sameFields(problem: string, found: unknown, wanted: unknown, path = ''): void {
  const foundMembers = membersOf(found);
  const wantedMembers = membersOf(wanted);
  if (foundMembers && wantedMembers) {
    const keys = new Set([...wantedMembers.keys(), ...foundMembers.keys()]);
    for (const key of keys) sameFields(problem, foundMembers.get(key), wantedMembers.get(key), path + key);
    return;
  }
  const actual = JSON.stringify(found) ?? 'not set';
  const expected = JSON.stringify(wanted) ?? 'none';
  const field = path.replace(/^\./, '');
  must(actual === expected, `${problem}: ${field} is ${actual}; expected ${expected}.`);
}

/** Asserts that the files which the task provides in a directory have their content. */
export async function filesUnchanged(look: Look, directory: string): Promise<void> {
  for (const { path: source, text } of taskFiles(look, `files/${directory}/`)) {
    const path = source.replace('files', `${look.values.ns}`);
    const found = await look.file(path);
    must(found?.trim() === text.trim(), `~/${path} was ${found === undefined ? 'deleted' : 'changed'}.`);
  }
}

/** The container of a Deployment in start/. */
export const givenContainer = (look: Look, deployment: string | undefined): Container =>
  given(look, 'Deployment', deployment)!.spec.template.spec!.containers[0]!;

/** Asserts that two containers have the same image and command line. */
export function sameProgram(found: Container, wanted: Container): void {
  const line = ({ command = [], args = [] }: Container) => [...command, ...args].map((word) => word.trim());
  sameImage(found, wanted.image);
  sameFields(`The container ${found.name} was changed`, line(found), line(wanted), 'its command');
}

/** Asserts that a Deployment has rolled out the image and command that it was set up with, and returns its pods. */
export async function stillRuns(look: Look, deployment: string | undefined, replicas?: number) {
  sameProgram((await templateOf(look, deployment)).container, givenContainer(look, deployment));
  return rolledOut(look, deployment, replicas);
}

/** Asserts that an object was not recreated, and has the spec that start/ gave it. */
export async function unchanged(
  look: Look,
  kind: 'Deployment' | 'NetworkPolicy' | 'StatefulSet',
  name: string | undefined,
) {
  const { metadata, spec } = await original(look, kind, name);
  if (metadata.generation === 1) return;
  const wanted = given(look, kind, name)?.spec;
  const problem = `The ${kind} ${name} was modified`;
  sameFields(problem, spec, wanted, 'spec');
  // In a NetworkPolicy, an empty rule or selector differs from none.
  must(kind !== 'NetworkPolicy' || deepEqual(spec, wanted), `${problem}.`);
}

/** For objects whose UIDs the set-up does not record: asserts that start/ applied it, as the field manager `lesson`. */
export function fromSetUp(kind: string, { metadata }: { metadata: ObjectMeta }): void {
  must(
    metadata.managedFields?.some(({ manager }) => manager === 'lesson'),
    `The ${kind} ${metadata.name} was deleted and created again.`,
  );
}

/** Ignores the labels that Kubernetes adds. */
export function keepsLabels({ metadata }: Pod, labels: Record<string, string>): void {
  const isSystemLabel = (key: string) => key === 'pod-template-hash' || key.includes('kubernetes.io/');
  const own = Object.entries(metadata.labels ?? {}).filter(([key]) => !isSystemLabel(key));
  const found = formatLabels(Object.fromEntries(own));
  must(found === formatLabels(labels), `The labels of the Pod ${metadata.name} were changed to ${found}.`);
}
