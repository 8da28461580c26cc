// The mesh's analyzers, shared by `istioctl analyze`, `why`, the inspector and the banner.

import { istioNamespace, meshConfigMap } from '../../../addons/istio/api/index.ts';
import { securityWarnings } from '../../../addons/istio/api/security/compile.ts';
import { validate } from '../../../addons/istio/validation/index.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { causeIn } from '../../causes/ranking.ts';
import { record } from '../../observation.ts';
import { explainOutage } from '../common.ts';
import { checkCallers } from './callers.ts';
import { checkDestinationRules, checkDestinations, checkMeshHosts } from './destinations.ts';
import { checkGatewayBindings, checkGateways } from './gateways.ts';
import { checkInjection } from './injection.ts';
import { meshCauses as causes } from './mesh-causes.ts';
import { at, type Message, type Messages } from './messages.ts';
import { checkAuthorization, checkSelectors } from './policies.ts';
import { checkRouteScope, checkShadowedRoutes } from './route-scope.ts';
import type { Snapshot } from './snapshot.ts';
import { checkTlsModes } from './tls.ts';

const meshSettings = { kind: 'ConfigMap', namespace: istioNamespace, name: meshConfigMap.name };
const istiod = { kind: 'Deployment', namespace: istioNamespace, name: 'istiod' };

function* checkValidity({ istioObjects, meshError }: Snapshot): Messages {
  if (meshError) {
    yield causes.istioSchemaError({
      object: meshSettings,
      instance: meshError,
      evidence: [record(meshSettings, meshError)],
    });
  }
  for (const object of istioObjects) {
    const { errors, warnings } = validate(object);
    const failClosedWarnings = securityWarnings(object);
    for (const instance of errors) yield causes.istioSchemaError({ ...at(object), instance });
    for (const instance of warnings) {
      yield failClosedWarnings.includes(instance)
        ? causes.istioRuleFailsClosed({ ...at(object), instance, blocking: true })
        : causes.istioSchemaWarning({ ...at(object), instance });
    }
  }
}

async function* checkIstiod({ reader, isInstalled }: Snapshot): AsyncGenerator<Message> {
  const why = isInstalled && (await explainOutage(reader, istiod, causes.istiodDown));
  const cause = why && causeIn(why);
  if (cause) yield { ...cause, object: istiod, blocking: why.state === 'stuck' };
}

interface Analyzer {
  name: string;
  description: string;
  run(snapshot: Snapshot): Messages | AsyncGenerator<Message>;
}

/** These need only API objects, so they are cheap enough for the banner. */
export const configAnalyzers: Analyzer[] = [
  { name: 'istiod', description: 'istiod is available', run: checkIstiod },
  { name: 'validation', description: 'Objects are valid, and their rules can be enforced', run: checkValidity },
  { name: 'injection', description: 'Namespaces are labelled, and their pods have sidecars', run: checkInjection },
  { name: 'destinations', description: 'Routes name existing hosts, ports and subsets', run: checkDestinations },
  { name: 'hosts', description: 'Each host exists and has one VirtualService', run: checkMeshHosts },
  { name: 'route-order', description: 'No route is shadowed by an earlier one', run: checkShadowedRoutes },
  { name: 'route-scope', description: 'Routes, retries and timeouts take effect', run: checkRouteScope },
  { name: 'subsets', description: 'DestinationRules match Services and pods', run: checkDestinationRules },
  { name: 'bindings', description: 'Gateways exist and admit their VirtualServices', run: checkGatewayBindings },
  { name: 'gateways', description: 'Gateways have pods, ports and credentials', run: checkGateways },
  { name: 'tls', description: 'Servers accept the TLS modes of DestinationRules', run: checkTlsModes },
  { name: 'selectors', description: 'Policies select pods that have sidecars', run: checkSelectors },
  { name: 'authorization', description: 'The conditions of AuthorizationPolicies can work', run: checkAuthorization },
];

export const callerAnalyzer: Analyzer = {
  name: 'callers',
  description: 'Callers have the sidecar that routes and policies need',
  run: checkCallers,
};

export async function runAnalyzers(snapshot: Snapshot, analyzers: readonly Analyzer[]): Promise<Message[]> {
  const messages: Message[] = [];
  for (const { name, run } of analyzers) {
    try {
      for await (const message of run(snapshot)) messages.push(message);
    } catch (thrown) {
      // Built-in objects from files have not been validated.
      const error = messageOf(thrown);
      const evidence = [record(undefined, error)];
      messages.push(causes.istioAnalyzerFailed({ object: meshSettings, analyzer: name, error, evidence }));
    }
  }
  return messages;
}
