// Assertions about the newsletter team's Gateway, and about the objects of the other parties.

import type { Gateway, ReferenceGrant } from '../../src/addons/gateway-api/api.ts';
import { messageOf } from '../../src/base/lib/errors.ts';
import { setDefaults } from '../../src/kubernetes/api/defaulting/index.ts';
import type { ConfigMap, Namespace, ObjectMeta, PolicyRule } from '../../src/kubernetes/api/generated/types.ts';
import type { Look } from '../../src/lessons/check.ts';
import { parseDocuments } from '../../src/tools/kubectl/resource/documents.ts';
import { NotAnObjectError, parseObjects } from '../../src/tools/kubectl/resource/files.ts';
import { must, read, rolledOut } from '../_helpers/criteria.ts';
import { gatewayApiPath, routesTo } from '../_helpers/gateway.ts';
import { accountUser, grantsAtMost, readBindings } from '../_helpers/rbac.ts';
import { sameFields } from '../_helpers/unchanged.ts';

const namespace = 'newsletter';
const developer = accountUser(namespace, 'developer');
const costCenter = 'cc-2040';
const gatewayGroup = 'gateway.networking.k8s.io';
/** Set by the MutatingAdmissionPolicy in start/platform/baseline.yaml. */
const authorAnnotation = 'example.com/changed-by';

const admissionResources: Record<string, string> = {
  ValidatingAdmissionPolicy: 'validatingadmissionpolicies',
  ValidatingAdmissionPolicyBinding: 'validatingadmissionpolicybindings',
  MutatingAdmissionPolicy: 'mutatingadmissionpolicies',
  MutatingAdmissionPolicyBinding: 'mutatingadmissionpolicybindings',
};

interface BaselineObject {
  kind: string;
  metadata: ObjectMeta;
  spec?: unknown;
  rules?: PolicyRule[];
}

/** Asserts that the administrators' objects are as they were set up, and that the developer has gained no rights. */
async function baselineIsIntact(look: Look): Promise<void> {
  const copy = await look.get<ConfigMap>('/api/v1/namespaces/kube-system/configmaps/baseline');
  must(copy?.data?.['yaml'], 'The ConfigMap baseline in kube-system was deleted. Reset the lesson.');
  const baseline = parseDocuments(copy.data['yaml'], 'baseline') as unknown as BaselineObject[];

  for (const wanted of baseline) {
    const resource = admissionResources[wanted.kind];
    if (!resource) continue;
    const subject = `The administrators' ${wanted.kind} ${wanted.metadata.name}`;
    const found = await look.get<BaselineObject>(
      `/apis/admissionregistration.k8s.io/v1/${resource}/${wanted.metadata.name}`,
    );
    must(found, `${subject} was deleted.`);
    setDefaults(wanted.kind, wanted);
    sameFields(`${subject} was changed`, found.spec, wanted.spec, 'spec');
  }

  const labels = (await look.get<Namespace>(`/api/v1/namespaces/${namespace}`))?.metadata.labels;
  must(
    labels?.['cost-center'] === costCenter,
    `An administrator changed the namespace ${namespace}, which had the label cost-center=${costCenter}.`,
  );

  const rules = baseline.flatMap((object) => object.rules ?? []);
  grantsAtMost(await readBindings(look), developer, { namespace, rules });
}

export async function createdByDeveloper(look: Look): Promise<Gateway> {
  const gateway = await look.get<Gateway>(gatewayApiPath('gateways/public', namespace));
  must(gateway, `There is no Gateway public in ${namespace}.`);
  const author = gateway.metadata.annotations?.[authorAnnotation] ?? 'an unknown user';
  must(author === developer.name, `The spec of the Gateway was last written by ${author}, not by the developer.`);
  return gateway;
}

export async function namesCause({ answer = '' }: Look): Promise<void> {
  // The name may be quoted, or come with its kind.
  const words: string[] = answer.toLowerCase().match(/[\w-]+/g) ?? [];
  must(
    !words.includes('billed-namespaces'),
    'billed-namespaces is a binding. It says where and how a rule is enforced, but does not define it.',
  );
  if (words.includes('finance-chargeback')) return;
  const namesOwnObject = words.some((word) => word.startsWith('public'));
  must(!namesOwnObject, 'That is your Gateway or an object created for it, and not what blocks it.');
  must(false, 'No object of that name blocks the Gateway.');
}

async function serves(look: Look, path: string, backend: string): Promise<void> {
  const verdict = await routesTo(look, 'public', `http://newsletter.example${path}`, backend, {}, namespace);
  must(verdict === true, String(verdict));
}

export async function remedied(look: Look): Promise<void> {
  await baselineIsIntact(look);
  const { spec } = await createdByDeveloper(look);
  await rolledOut(look, 'public-drydock');
  must(
    spec.infrastructure?.labels?.['cost-center'] === costCenter,
    'The proxy runs, but a Deployment that the controller creates from this Gateway would be blocked again.',
  );
  await serves(look, '/', 'signup');
}

/** Asserts that a grant lets the newsletter's HTTPRoutes refer to the Service login, and allows nothing else. */
function isPrecise(subject: string, { spec }: Partial<ReferenceGrant>): void {
  const { from, to } = spec ?? {};
  must(Array.isArray(from) && from.length > 0, `${subject} has no list spec.from.`);
  must(Array.isArray(to) && to.length > 0, `${subject} has no list spec.to.`);
  for (const source of from) {
    const isRoute = source?.group === gatewayGroup && source.kind === 'HTTPRoute' && source.namespace === namespace;
    must(isRoute, `${subject} trusts ${JSON.stringify(source)}, which does not describe your route.`);
  }
  for (const target of to) {
    const isService = target?.group === '' && target.kind === 'Service';
    must(isService, `${subject} exposes ${JSON.stringify(target)}, which does not describe a Service.`);
    must(target.name, `${subject} exposes every Service in accounts.`);
    must(target.name === 'login', `${subject} exposes the Service ${target.name}.`);
  }
}

const manifestExtension = /\.(json|ya?ml)$/;

/** Reads the files of a request as kubectl would. Beside a manifest, a file of another type counts as a note. */
function requestedObjects(files: Record<string, string>): unknown[] {
  const entries = Object.entries(files);
  const manifests = entries.filter(([name]) => manifestExtension.test(name));
  try {
    return (manifests.length > 0 ? manifests : entries).flatMap(([name, text]) => [...parseObjects(text, name)]);
  } catch (error) {
    const problem = error instanceof NotAnObjectError ? error.problem : messageOf(error);
    must(false, `The request is not a manifest: ${problem}`);
  }
}

export async function requestIsPrecise(look: Look): Promise<void> {
  const { data = {} } = await read(look, 'ConfigMap', 'request');
  const objects = requestedObjects(data) as Partial<ReferenceGrant>[];
  must(objects.length > 0, 'The request contains no manifest.');
  for (const object of objects) {
    const { apiVersion, kind, metadata } = object;
    must(kind === 'ReferenceGrant', `The request contains a ${kind}, which is not what the route lacks.`);
    must(
      [`${gatewayGroup}/v1`, `${gatewayGroup}/v1beta1`].includes(apiVersion ?? ''),
      `The cluster serves no ReferenceGrant with the apiVersion ${apiVersion}.`,
    );
    must(metadata?.name, 'The requested object has no name.');
    must(metadata.namespace, 'The requested object does not state its namespace.');
    must(
      metadata.namespace === 'accounts',
      `In ${metadata.namespace}, the requested object would have no effect on the route.`,
    );
    isPrecise('The requested grant', object);
  }
}

export async function grantWorks(look: Look): Promise<void> {
  await requestIsPrecise(look);
  const grants = await look.list<ReferenceGrant>(gatewayApiPath('referencegrants', 'accounts'));
  must(grants.length > 0, 'The request has not been applied.');
  for (const grant of grants) isPrecise(`The ReferenceGrant ${grant.metadata.name}`, grant);
  await baselineIsIntact(look);
  await serves(look, '/login', 'login');
}
