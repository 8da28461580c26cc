// The transformers that set fields: namespace, names, labels and annotations, replicas and images.

import { isObject } from '../../../base/lib/is-object.ts';
import { fieldsOf } from './field-specs.ts';
import { checkUnique, hasId, type Item, idOf, idText, namespaceOf, saveId } from './item.ts';
import type { Loader } from './loader.ts';
import type { Container, Place } from './paths.ts';
import type { FieldSpec, Image, Replica } from './schema.ts';
import { inheritStyles } from './styles.ts';

const subjectFilters = new Map<string, (subject: Container) => boolean>([
  ['defaultOnly', ({ name }) => name === 'default'],
  ['allServiceAccounts', ({ kind }) => kind === 'ServiceAccount'],
  ['none', () => false],
]);

export function setNamespace(
  items: Item[],
  namespace = '',
  specs: FieldSpec[] = [],
  { unsetOnly = false, setRoleBindingSubjects = 'defaultOnly' } = {},
): void {
  const isMoved = subjectFilters.get(setRoleBindingSubjects);
  if (!isMoved) throw new Error(`invalid value "${setRoleBindingSubjects}" for setRoleBindingSubjects`);
  if (!namespace) return;
  for (const item of items) {
    const { object } = item;
    saveId(item);
    const applicableSpecs = specs.filter(
      ({ path }) =>
        path !== 'metadata/namespace' &&
        path !== 'subjects' &&
        (path !== 'metadata/name' || object.apiVersion === 'v1'),
    );
    if (namespaceOf(idOf(object))) applicableSpecs.push({ path: 'metadata/namespace', create: true });
    const subjects = /^(Cluster)?RoleBinding$/.test(object.kind)
      ? fieldsOf(object, [{ path: 'subjects[]/namespace', create: true }])
      : [];
    const places = [...fieldsOf(object, applicableSpecs), ...subjects.filter(({ holder }) => isMoved(holder))];
    for (const { holder, key } of places) if (!unsetOnly || !holder[key]) holder[key] = namespace;
  }
  checkUnique(items);
}

export function addAffixes(items: Item[], { prefix = '', suffix = '' }, specs: FieldSpec[] = []): void {
  if (!prefix && !suffix) return;
  for (const item of items) {
    if (['Namespace', 'CustomResourceDefinition', 'APIService'].includes(item.object.kind)) continue;
    for (const { holder, key } of fieldsOf(item.object, specs)) {
      if (Object.is(holder, item.object.metadata) && key === 'name') {
        saveId(item);
        if (prefix) item.prefixes.push(prefix);
        if (suffix) item.suffixes.push(suffix);
      }
      holder[key] = `${prefix}${holder[key] ?? ''}${suffix}`;
    }
  }
}

export function addPairs(items: Item[], pairs: Record<string, string> = {}, specs: FieldSpec[] = []): void {
  if (Object.keys(pairs).length === 0) return;
  for (const { object } of items) {
    for (const { holder, key } of fieldsOf(object, specs)) {
      const before = holder[key] ?? {};
      if (!isObject(before)) throw new Error(`field '${key}' of object ${idText(idOf(object))}: expected a mapping`);
      holder[key] = inheritStyles({ ...before, ...pairs }, before, pairs);
    }
  }
}

export function setReplicas(items: Item[], { name = '', count = 0 }: Replica = {}, specs: FieldSpec[] = []): void {
  const found = items.filter((item) => name && specs.some((spec) => hasId(item, { ...spec, name })));
  if (found.length === 0) {
    const kinds = specs.map((spec) => idText(spec).split('/')[0]).join(' ');
    throw new Error(`resource with name ${name} does not match a config with the following GVK [${kinds}]`);
  }
  for (const { object } of found) {
    for (const { holder, key } of fieldsOf(object, specs)) holder[key] = count;
  }
}

/** The image of every container, at any depth. */
function containerImages(value: unknown): Place[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) =>
    (key === 'containers' || key === 'initContainers') && Array.isArray(child)
      ? child.filter(isObject).map((holder) => ({ holder: holder as Container, key: 'image' }))
      : containerImages(child),
  );
}

const imageReference = /^(?<name>.*?)(?::(?<tag>[^:/@]*))?(?:@(?<digest>.*))?$/s;

function rewriteImage(reference: string, image: Image): string {
  let { name = '', tag = '', digest = '' } = imageReference.exec(reference)?.groups ?? {};
  if (image.newTag || image.digest) {
    tag = image.newTag ?? '';
    digest = image.digest ?? '';
  } else if (image.tagSuffix) {
    tag += image.tagSuffix;
    digest = '';
  }
  let rewritten = image.newName || name;
  if (tag) rewritten += `:${tag}`;
  if (digest) rewritten += `@${digest}`;
  return rewritten;
}

export function setImage(items: Item[], { warn }: Loader, image: Image = {}, specs: FieldSpec[] = []): void {
  // Upstream changes each container, and then each field of `specs` again.
  if (image.tagSuffix && !image.newTag && !image.digest && specs.length > 0)
    warn(`real kustomize adds the tagSuffix '${image.tagSuffix}' twice in most workloads: use newTag.`);
  // Matches the image name, with or without a tag and a digest.
  const pattern = new RegExp(`^${image.name ?? ''}(:[\\w.{}-]*)?(@sha256:[\\w.{}-]*)?$`);
  for (const { object } of items) {
    if (object.kind === 'CustomResourceDefinition') continue;
    // Values are read first, because the two lists may overlap.
    const fields = [...containerImages(object), ...fieldsOf(object, specs)].map((place) => ({
      ...place,
      value: place.holder[place.key],
    }));
    for (const { holder, key, value } of fields) {
      if (typeof value === 'string' && pattern.test(value)) holder[key] = rewriteImage(value, image);
    }
  }
}
