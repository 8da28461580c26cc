// The Kubernetes API server. `createApiServer` returns its handler; `startApiServer` also serves it on the network.

import type { Env, Running } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { Admission } from './admission/admission.ts';
import { builtInPlugins } from './admission/plugins/index.ts';
import { optionalPlugins } from './admission/plugins/optional.ts';
import { registrationStrategyFor } from './admission/registration-validation.ts';
import { keepAuthenticationTrust } from './apiregistration/authentication-trust.ts';
import { keepAvailability } from './apiregistration/availability.ts';
import { keepApiServices } from './apiregistration/keeper.ts';
import { apiServiceStrategyFor } from './apiregistration/strategy.ts';
import { Authenticator } from './auth/authenticator.ts';
import { allowAll, denyAll, mastersAuthorizer, union } from './auth/authorizer.ts';
import { bootstrapTokens } from './auth/bootstrap-tokens.ts';
import { nodeAuthorizer } from './auth/node.ts';
import { RbacAuthorizer } from './auth/rbac.ts';
import { ServiceAccountTokens } from './auth/service-account-tokens.ts';
import { keepTokenSecrets } from './auth/token-secrets.ts';
import { bootstrap } from './bootstrap.ts';
import type { ApiServerConfig } from './config.ts';
import { runDefinitions } from './crd/controller.ts';
import { definitionStrategyFor } from './crd/definition-strategy.ts';
import { OpenApi } from './discovery/openapi.ts';
import { FlowClassifier } from './flowcontrol/classifier.ts';
import { keepFlowControl } from './flowcontrol/keeper.ts';
import { Catalog } from './registry/catalog.ts';
import type { ResourceInfo } from './registry/resource.ts';
import { validate } from './registry/validate.ts';
import { conversions } from './registry/versions.ts';
import { sumOfUsage } from './resourcemetrics/reader.ts';
import { metricsResources } from './resourcemetrics/resources.ts';
import { KubeletSummaries } from './resourcemetrics/summaries.ts';
import type { Core } from './server/core.ts';
import { FailureRecorder } from './server/failures.ts';
import { handle } from './server/handler.ts';
import { Metrics } from './server/metrics.ts';
import { startCompactor } from './storage/compactor.ts';
import { expireEvents } from './storage/event-ttl.ts';
import { startRetention } from './storage/retention.ts';
import { Store } from './storage/store.ts';
import { listFailure } from './storage/undecryptable.ts';
import { WatchCache } from './storage/watch-cache.ts';
import { builtInStrategies } from './strategies/index.ts';
import { keepServiceRanges } from './strategies/service-range-keeper.ts';

export interface ApiServer extends Running {
  /** Serves one request. Rejects only if an injected fault loses the response. */
  handle(request: Request): Promise<Response>;
  /** Set while a stored value cannot be decrypted. */
  decryptionFailure(): string | undefined;
}

/** Starts a server without a listener. Resolves once the watch cache is synced and the bootstrap objects exist. */
export async function createApiServer(env: Env, config: ApiServerConfig): Promise<ApiServer> {
  const cache = new WatchCache(config.etcd, env.clock, { trustsValues: config.minimal });
  const store = new Store(config.etcd, cache, env.clock);
  const general = builtInStrategies(store, config);
  const strategyOf = (resource: ResourceInfo) => ({
    ...general(resource),
    ...definitionStrategyFor(resource),
    ...registrationStrategyFor(resource),
    ...apiServiceStrategyFor(resource),
  });
  const catalog = new Catalog(store, { validate }, strategyOf, conversions);
  for (const resource of metricsResources(sumOfUsage)) catalog.add(resource, {});
  await cache.start();
  const tokens = await ServiceAccountTokens.open(env, config, catalog);
  const rbac = new RbacAuthorizer(cache);
  const allowsAll = config.authorizationMode === 'AlwaysAllow';
  const byMode = { Node: nodeAuthorizer(cache), RBAC: rbac, AlwaysDeny: denyAll };
  const authorizers = config.authorizers?.map((mode) => byMode[mode]) ?? [byMode.Node, rbac];
  const { enable = [], disable = [] } = config.admissionPlugins ?? {};
  const core: Core = {
    env,
    config,
    store,
    catalog,
    admission: new Admission(
      [
        ...optionalPlugins(() => core).filter(({ name }) => enable.includes(name)),
        ...builtInPlugins(catalog, rbac, () => core).filter(({ name }) => !disable.includes(name)),
      ],
      config.onRefusal,
    ),
    // As upstream, AlwaysAllow disables anonymous access.
    authenticator: new Authenticator(
      config.tokens,
      [
        ...(config.authenticate ? [config.authenticate] : []),
        (token) => tokens.verify(token),
        bootstrapTokens(catalog, env.clock),
      ],
      config.frontKey,
      !allowsAll && config.anonymousAuth !== false,
      config.verifyCertificate,
    ),
    authorizer: allowsAll ? allowAll : union([mastersAuthorizer, ...authorizers]),
    flows: new FlowClassifier(cache),
    tokens,
    openApi: new OpenApi(catalog),
    metrics: new Metrics(),
    failures: new FailureRecorder(),
    summaries: new KubeletSummaries(env),
    remoteApis: [],
    stopping: false,
    rulesFor: (user, namespace) => rbac.rulesFor(user, namespace),
  };
  if (config.audit) core.auditLog = (await loadModule(() => import('./audit/log-backend.ts'))).logBackend(core);
  await bootstrap(core);
  const definitions = runDefinitions(core);
  const flowControl = config.minimal ? undefined : keepFlowControl(core);
  const ranges = keepServiceRanges(core);
  const apiServices = keepApiServices(core);
  const availability = keepAvailability(core);
  const authenticationTrust = keepAuthenticationTrust(core);
  const tokenSecrets = keepTokenSecrets(core);
  const events = expireEvents(store);
  const compactor = config.compactionInterval
    ? startCompactor(config.etcd, env.clock, config.compactionInterval)
    : config.history && startRetention(config.etcd, env.clock, config.history);
  return {
    handle: (request) => handle(core, request),
    decryptionFailure: () => listFailure(cache),
    async stop() {
      core.stopping = true;
      core.auditLog?.flush();
      compactor?.stop();
      events.stop();
      flowControl?.stop();
      ranges.stop();
      apiServices.stop();
      availability.stop();
      authenticationTrust?.stop();
      tokenSecrets.stop();
      definitions.stop();
      cache.stop();
    },
  };
}

/** Starts an API server on the network, at `config.host` and at the address that all API servers share. */
export async function startApiServer(env: Env, config: ApiServerConfig): Promise<ApiServer> {
  const server = await createApiServer(env, config);
  const port = config.host.split(':')[1] ?? '6443';
  const served = [...new Set([config.host, `kube-apiserver:${port}`])].map((host) =>
    env.network.serve(host, (request) => server.handle(request)),
  );
  return {
    ...server,
    async stop() {
      for (const closable of served) closable.close();
      await server.stop();
    },
  };
}
