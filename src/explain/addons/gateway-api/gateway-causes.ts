// The causes for which a Gateway or an HTTPRoute is not served.

import { group } from '../../../addons/gateway-api/api.ts';
import { className, controllerName } from '../../../addons/gateway-api/names.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, type Fix, namespaceFlag, type ObjectKey, sentence } from '../../explanation.ts';
import {
  describeMissing,
  describeOutage,
  jsonPatchCommand,
  type Missing,
  type Outage,
  pipeToKubectl,
} from '../common.ts';

const targetOf = ({ kind, namespace, name }: ObjectKey) =>
  `${kind.toLowerCase()} ${name}${namespace ? namespaceFlag(namespace) : ''}`;

/** A merge patch would replace the whole list. */
const setField = (object: ObjectKey, path: string, value: unknown) =>
  jsonPatchCommand(targetOf(object), { op: 'add', path, value });

/** "spec.parentRefs[0]" as a JSON pointer. */
const pointerTo = (field: string) => `/${field.match(/\w+/g)?.join('/')}`;

const createClass = (name: string, verb: string) =>
  pipeToKubectl(
    { apiVersion: `${group}/v1`, kind: 'GatewayClass', metadata: { name }, spec: { controllerName } },
    verb,
  );
const orBuiltInClass = (name: string) => (name === className ? '' : `, or use the class ${code(className)}`);

type Referrer = { kind: string | undefined; namespace: string | undefined };
type Referent = { group: string; kind: string; namespace?: string | undefined; name: string };

const createGrant = (from: Referrer, { namespace, ...to }: Referent) =>
  pipeToKubectl({
    apiVersion: `${group}/v1beta1`,
    kind: 'ReferenceGrant',
    metadata: { name: `${from.namespace}-to-${to.kind.toLowerCase()}-${to.name}`, namespace },
    spec: { from: [{ group, ...from }], to: [to] },
  });

type Located = { object: ObjectKey; field: string };

interface Excluded extends Located {
  message: string;
  namespace: string | undefined;
  /** The labels that would make the listener's selector match. Absent if it admits only its own namespace. */
  labels: Record<string, string> | undefined;
}

function admitAdvice({ object, field, namespace, labels }: Excluded): Fix {
  if (!labels) {
    return {
      text: 'Move the route to the Gateway’s namespace, or let the listener accept routes from all namespaces. A ReferenceGrant does not affect attachment.',
      command: setField(object, `${pointerTo(field)}/from`, 'All'),
    };
  }
  const pairs = Object.entries(labels).map((pair) => shellQuote(pair.join('=')));
  return {
    text: 'Label the route’s namespace.',
    command: `kubectl label namespace ${namespace} ${pairs.join(' ')} --overwrite`,
  };
}

export const gatewayCauses = defineCauses({
  gatewayControllerDown: (outage: Outage) => describeOutage(outage, 'The gateway controller', 'gateway-api'),
  gatewayMeshDown: (outage: Outage) => describeOutage(outage, 'The mesh’s controller, istiod,', 'istio'),
  gatewayProxyDown: (outage: Outage) => describeOutage(outage, 'Its proxy', 'gateway-api'),
  gatewayClassMissing: ({ name }: { name: string }) => ({
    text: `The GatewayClass ${code(name)} does not exist, so no controller implements the Gateway.`,
    advice: {
      text: `Create the class with the built-in controller${orBuiltInClass(name)}.`,
      command: createClass(name, 'apply'),
    },
  }),
  gatewayClassUnaccepted: ({ object: { name }, value }: { object: ObjectKey; value: string }) => ({
    text: `The GatewayClass ${code(name)} names the controller ${code(value)}, which has not accepted it.`,
    advice: {
      text: `If that controller is not installed, recreate the class with the built-in controller (controllerName is immutable)${orBuiltInClass(name)}.`,
      command: createClass(name, 'replace --force'),
    },
  }),
  /** A condition of a class, a Gateway, a listener or a route. */
  gatewayConditionFailed: ({ message }: { message: string }) => sentence(message),
  gatewayExcludesNamespace: (cause: Excluded) => ({ text: sentence(cause.message), advice: admitAdvice(cause) }),
  gatewayGrantMissing: ({ from, to }: { from: Referrer; to: Referent }) => ({
    text: `It refers to the ${to.kind} ${code(to.name)} in the namespace ${to.namespace}, and no ReferenceGrant there allows that.`,
    advice: { text: `Create a ReferenceGrant in ${to.namespace}.`, command: createGrant(from, to) },
  }),
  routeHasNoParent: () => ({
    text: 'It has no parentRefs, so it is not attached to any Gateway.',
    advice: { text: 'Name a Gateway in spec.parentRefs.', command: 'kubectl get gtw -A' },
  }),
  routeParentMissing(cause: Located & Missing) {
    const { object, field, near, elsewhere } = cause;
    const text = `It is not attached: it refers to ${describeMissing(cause, 'Gateway')}`;
    const [key, value] = elsewhere[0] ? ['namespace', elsewhere[0]] : ['name', near];
    if (!value)
      return { text, advice: { text: 'Create the Gateway, or name an existing one.', command: 'kubectl get gtw -A' } };
    return {
      text,
      advice: { text: `Set the ${key} in parentRefs.`, command: setField(object, `${pointerTo(field)}/${key}`, value) },
    };
  },
  routeParentInWrongGroup: ({ object, field, name }: Located & { name: string }) => ({
    text: `Its parent ${code(name)} has the kind Service, but the default group, ${group}.`,
    advice: {
      text: 'Set the group to "", the core API group.',
      command: setField(object, `${pointerTo(field)}/group`, ''),
    },
  }),
  routeParentUnsupported: ({ kind, name }: { kind: string; name: string }) => ({
    text: `No controller has attached it to its parent, the ${kind} ${code(name)}.`,
    advice: 'Name a Gateway of Gateway API in parentRefs or, in a service mesh, a Service.',
  }),
  /** `fields`: the references to the Service. `to`: set if a grant must allow them. */
  routeBackendElsewhere(
    cause: Missing & { object: ObjectKey; fields: string[]; namespace: string; to: Referent | undefined },
  ) {
    const { object, fields, namespace, to } = cause;
    const commands = fields.map((field) => setField(object, `${pointerTo(field)}/namespace`, namespace));
    if (to) commands.push(createGrant({ kind: 'HTTPRoute', namespace: object.namespace }, to));
    const isUnambiguous = fields.length > 0 && cause.elsewhere.length === 1;
    return {
      text: `It routes to ${describeMissing(cause)}`,
      advice: {
        text: `Set the namespace in the reference${to ? ', and allow it with a ReferenceGrant in that namespace' : ''}.`,
        command: isUnambiguous ? commands.join(' && ') : 'kubectl get services -A',
      },
    };
  },
  routeRuleHasNoBackend: ({ field }: { field: string }) => ({
    text: `${code(field)} has no backend with a weight above 0 and no redirect, so its requests get status 500.`,
    advice: 'Give the rule a backend. A dash before backendRefs starts a separate rule.',
  }),
  routeNotOnListener: ({ object }: { object: ObjectKey }) => ({
    text: `The HTTPRoute ${object.namespace}/${object.name} has that host, but is not attached to the listener on this port.`,
    advice: {
      text: "Compare its parentRefs and status with the Gateway's listeners, and with the URL's scheme and port.",
      command: `kubectl describe ${targetOf(object)}`,
    },
  }),
  /** `corrected`: the reference with only the HTTP listener. Absent if the route also forwards requests. */
  routeRedirectsHttps({
    object,
    field,
    corrected,
    https,
    http,
    hasSection,
  }: Located & { corrected: object | undefined; https: string; http: string; hasSection: boolean }) {
    const verb = hasSection ? 'is' : 'has no sectionName, so it is also';
    const command = jsonPatchCommand(targetOf(object), { op: 'replace', path: pointerTo(field), value: corrected });
    return {
      text: `That is a redirect loop: the HTTPRoute ${object.name} ${verb} attached to the HTTPS listener ${code(https)}, and redirects HTTPS requests too.`,
      advice: corrected
        ? { text: `Attach it only to the listener ${http}, with sectionName.`, command }
        : `Move the redirect to a route of its own, with sectionName ${http}.`,
    };
  },
});
