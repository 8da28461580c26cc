// The services of one API server. Code outside server/ declares the ones it needs with `Pick`.

import type { Env } from '../../../base/env/env.ts';
import type { PolicyRule } from '../../api/generated/types.ts';
import type { Admission } from '../admission/admission.ts';
import type { RequestAudit } from '../audit/request-audit.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import type { Authorizer } from '../auth/authorizer.ts';
import type { ServiceAccountTokens } from '../auth/service-account-tokens.ts';
import type { ApiServerConfig } from '../config.ts';
import type { RemoteApi } from '../discovery/discovery.ts';
import type { OpenApi } from '../discovery/openapi.ts';
import type { FlowClassifier } from '../flowcontrol/classifier.ts';
import type { Catalog } from '../registry/catalog.ts';
import type { Served } from '../registry/served.ts';
import type { RequestContext, UserInfo } from '../request/context.ts';
import type { KubeletSummaries } from '../resourcemetrics/summaries.ts';
import type { Store } from '../storage/store.ts';
import type { FailureRecorder } from './failures.ts';
import type { Metrics } from './metrics.ts';

export interface Core {
  env: Env;
  config: ApiServerConfig;
  store: Store;
  catalog: Catalog;
  admission: Admission;
  auditLog?: { begin(context: RequestContext, id: string): RequestAudit; flush(): void };
  authenticator: Authenticator;
  authorizer: Authorizer;
  /** Classifies requests for API Priority and Fairness. */
  flows: FlowClassifier;
  tokens: ServiceAccountTokens;
  openApi: OpenApi;
  metrics: Metrics;
  failures: FailureRecorder;
  /** Resource usage reported by kubelets. */
  summaries: KubeletSummaries;
  /** Discovery data of the available aggregated APIs. */
  remoteApis: readonly RemoteApi[];
  /** Shutdown has begun, so /readyz fails. */
  stopping: boolean;
  /** The RBAC rules that apply to a user in a namespace. */
  rulesFor(user: UserInfo, namespace: string): PolicyRule[];
}

/** Handles all verbs of a subresource or review. Returns undefined for an unsupported verb. */
export type SpecialHandler = (core: Core, context: RequestContext, served: Served) => Promise<Response> | undefined;
