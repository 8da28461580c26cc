// The causes for which an Ingress is not served, or ingress-nginx fails a request.

import { describeUnenforced } from '../../../addons/ingress-nginx/access.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, formatList, namespaceFlag, type ObjectKey } from '../../explanation.ts';
import { describeOutage, type Outage } from '../common.ts';

export const annotation = (name: string) => `nginx.ingress.kubernetes.io/${name}`;

/** `setting` is "NAME=VALUE", or "NAME-". */
const annotate = ({ name, namespace }: ObjectKey, text: string, setting: string) => ({
  text,
  command: `kubectl annotate ingress ${name}${namespaceFlag(namespace)} --overwrite ${annotation(setting)}`,
});

const chooseClass = {
  text: 'Set ingressClassName to the class of a running controller.',
  command: 'kubectl get ingressclass',
};

interface Credentials {
  object: ObjectKey;
  /** Empty if the annotation names no Secret of its namespace. */
  secret: string;
  exists: boolean;
  /** In an auth-map, the keys are the user names. */
  isMap: boolean;
}

function passwordCommand({ object, secret, exists, isMap }: Credentials): string {
  const [key, value] = isMap ? ['ann', '{PLAIN}secret'] : ['auth', 'ann:{PLAIN}secret'];
  const target = `${shellQuote(secret)}${namespaceFlag(object.namespace)}`;
  return exists
    ? `kubectl patch secret ${target} -p '${JSON.stringify({ stringData: { [key]: value } })}'`
    : `kubectl create secret generic ${target} --from-literal='${key}=${value}'`;
}

type AtUpstream = { object: ObjectKey; upstream: string | undefined };

export const ingressCauses = defineCauses({
  ingressAddonDisabled: () => ({
    text: 'The cluster has no IngressClass, because the add-on ingress-nginx is disabled.',
    advice: { text: 'Enable the ingress controller.', command: 'addons enable ingress-nginx' },
  }),
  ingressControllerDown: (outage: Outage) => describeOutage(outage, 'Its ingress controller', 'ingress-nginx'),
  ingressClassMissing: ({
    value,
    classes,
    choice,
  }: {
    value: string;
    classes: string[];
    choice: string | undefined;
  }) => ({
    text: `It refers to the IngressClass ${code(value)}, which does not exist${classes[0] ? ` (there is ${formatList(classes.map(code))})` : ''}.`,
    advice: choice ? `Set ingressClassName to ${code(choice)}.` : chooseClass,
  }),
  ingressUnclaimed: ({ className }: { className: string | undefined }) => ({
    text: className
      ? `No ingress controller handles its class ${code(className)}.`
      : 'It has no ingressClassName, and no ingress controller has claimed it.',
    advice: chooseClass,
  }),
  ingressRuleSplit: ({ host }: { host: string }) => ({
    text: `Its rule for ${code(host)} has no paths, and another rule has paths but no host.`,
    advice: 'Put host and http in the same list item: a dash before `http` splits one rule into two.',
  }),
  ingressPathNotRegex: ({ path }: { path: string }) => ({
    text: `Its annotations make its paths regular expressions, and ${code(path)} is not a valid one, so nginx rejects it.`,
    advice: 'Correct the path; check its brackets.',
  }),
  ingressPathTaken: ({ older, url }: { older: ObjectKey; url: string }) => ({
    text: `The Ingress ${code(older.name)} also defines ${code(url)} and receives all of that traffic, because it is older.`,
    advice: 'Give one of them another host or path, or make this one a canary.',
  }),
  ingressCanaryAlone: () => ({
    text: 'It is a canary, but there is no primary Ingress with the same host and path.',
    advice: 'Give it the same host and path as the primary Ingress, or create that one.',
  }),
  ingressCanaryUnenforced: ({ name }: { name: string }) => ({
    text: `The canary receives no traffic: ${describeUnenforced(name)}.`,
    advice: 'Give the primary Ingress the same annotation, or remove it from the canary.',
  }),
  /** `object` has the setting `name`, and is the controller's ConfigMap or an Ingress with the same host. */
  ingressFailsClosed({ object, name, isOwn }: { object: ObjectKey; name: string; isOwn: boolean }) {
    const noun = object.kind === 'ConfigMap' ? 'key' : 'annotation';
    const setting = isOwn
      ? `its annotation ${code(name)}`
      : `the ${noun} ${code(name)} of the ${object.kind} ${object.namespace}/${object.name}`;
    return {
      text: `Every request gets status 503: ${setting} restricts access, and the controller does not support it or its value.`,
      advice: `Correct or remove that ${noun}.`,
    };
  },
  ingressLacksCredentials(cause: Credentials) {
    const { secret, exists } = cause;
    const state = exists ? 'has no credentials under the key `auth`' : 'does not exist';
    const problem = secret
      ? `the Secret ${code(secret)} ${state}`
      : 'its `auth-secret` names no Secret of its namespace';
    return {
      text: `Every request gets status 503: it requires basic authentication, and ${problem}.`,
      advice: {
        text: 'Create a Secret with a line `user:hash` for each user, and name it in the annotation auth-secret.',
        ...(secret && { command: passwordCommand(cause) }),
      },
    };
  },
  ingressAnnotationsIgnored: ({ names }: { names: string[] }) =>
    `Its controller ignores ${formatList(names.map(code))} among its annotations.`,

  ingressNotServed: ({ object }: { object: ObjectKey }) =>
    `The Ingress ${code(object.name)} has a rule for that URL, but no controller serves it.`,
  ingressDropsPath({ sentPath, prefix, target }: { sentPath: string; prefix: string; target: string }) {
    const capture = prefix ? `${prefix}(/|$)(.*) with the target ${target}/$2` : `/(.*) with the target ${target}/$1`;
    return {
      text: `The annotation rewrite-target replaces the whole path, so the backend receives ${code(sentPath)} for every request.`,
      advice: `Remove the annotation, or capture the rest of the path: ${capture}.`,
    };
  },
  ingressSendsPlainHttp: ({ object, upstream }: AtUpstream) => ({
    text: `Without the annotation backend-protocol, the controller uses no TLS for ${upstream}.`,
    advice: annotate(object, 'Set the annotation backend-protocol.', 'backend-protocol=HTTPS'),
  }),
  ingressSendsTls: ({ object, upstream }: AtUpstream) => ({
    text: `The annotation backend-protocol is HTTPS, but the TLS handshake with ${upstream} failed.`,
    advice: annotate(object, 'Remove the annotation if the backend serves plain HTTP.', 'backend-protocol-'),
  }),
  /** `needed` is a limit that admits the body, if its size is known. */
  ingressBodyTooLarge({ object, limit, needed }: { object: ObjectKey; limit: string; needed: string | undefined }) {
    const advice = 'Raise the annotation proxy-body-size.';
    return {
      text: `The body exceeds the controller's limit of ${limit}.`,
      advice: needed ? annotate(object, advice, `proxy-body-size=${needed}`) : advice,
    };
  },
  ingressReadTimeout: ({ upstream, seconds }: AtUpstream & { seconds: string }) => ({
    text: `${upstream} did not respond within the read timeout of ${seconds} s.`,
    advice: `Raise the annotation ${annotation('proxy-read-timeout')}, or make the application respond sooner.`,
  }),
  ingressAuthServiceFailed: ({ url }: { url: string }) => ({
    text: `The authentication service ${code(url)} was unreachable, or its status was not 2xx, 401 or 403.`,
    advice:
      "Check that service. nginx uses no search domains, so give a Service's full name: NAME.NAMESPACE.svc.cluster.local.",
  }),
  /** `settings` are those that limit access. `error` is from nginx's log. */
  ingressRefusedRequest: ({ settings, error }: { settings: string[]; error: string }) => ({
    text: `The controller refused the request${error && ` (${error})`}. The Ingress limits access with ${formatList(settings.map(code))}.`,
    advice: 'Send what those settings require, or change them.',
  }),
});
