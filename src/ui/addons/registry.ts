// What add-ons contribute to the page. The entries are part of the first paint, so anything large is behind `import()`.

import type { Component } from 'svelte';
import type { KubeObject } from '../state/kube.ts';
import type { ViewId } from '../state/view-ids.ts';
import type { AddonKind } from './addon-chips.ts';
import { gatewayApi } from './gateway-api/addon.ts';
import { istio } from './istio/addon.ts';
import { knativeServing } from './knative-serving/addon.ts';
import type { LinkSteps } from './link-steps.ts';

export interface UiAddon<Id extends ViewId = never> {
  /** The add-on's title in the menu. */
  title: string;
  /** A view of the cluster pane. Remote clusters do not have it. */
  view?: {
    /** Stored in URLs and lessons, and listed in src/ui/state/view-ids.ts. */
    id: Id;
    title: string;
    description: string;
    /** The object that shows that the add-on is installed. */
    needs: { addon: string; list: 'namespaces' | 'deployments'; key: string };
    /** The page does not idle while it is open. */
    followsClock?: boolean;
    /** Opens the view from the inspector, for objects that have a detail (see `Layout.viewDetails`). */
    button?: { label: string; detailOf(kind: string, object: KubeObject): string | undefined };
    load(): Promise<{ default: Component<{ asText: boolean }> }>;
  };
  /** Its custom resources in the cluster view. */
  chips?(): Promise<{ kinds: readonly AddonKind[] }>;
  /** The labels of the object graph, by qualified kind. */
  kindLabels?: Readonly<Record<string, string>>;
  /** The reason of a false condition that is not a failure. */
  idleReason?: string;
  /** The terms that the add-on adds to the glossary. */
  terms?: Readonly<Record<string, string>>;
  /** For links that have objects of this `apiVersion`. They do not wait for pods with the `transientPodLabel`. */
  linkSteps?: { apiVersion: string; transientPodLabel: string; load(): Promise<LinkSteps> };
}

const entries = [gatewayApi, knativeServing, istio] as const;

/** The views that add-ons implement. The view registry fails to compile if an ID is missing here. */
export type AddonViewId = NonNullable<(typeof entries)[number]['view']>['id'];

export const uiAddons: readonly UiAddon<AddonViewId>[] = [...entries, { title: 'Prometheus' }];
export const addonViews = uiAddons.flatMap(({ view }) => view ?? []);
export const addonLinkSteps = uiAddons.flatMap(({ linkSteps }) => linkSteps ?? []);
