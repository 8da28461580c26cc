// The input of an exploration. Everything here can be cloned, so that it can be sent to a worker.

import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import type { FaultKind } from './faults.ts';

/** As `kubectl apply --server-side --force-conflicts`. */
export interface Apply {
  apply: KubernetesObject[];
  /** Names it in reports, such as by its file. */
  source: string;
}

/** As `kubectl delete`. The next change waits until the object is gone. */
export interface Delete {
  /** "KIND/NAME" */
  delete: string;
  cascade?: 'background' | 'foreground' | 'orphan' | undefined;
  /** Default: the scenario's. */
  namespace?: string | undefined;
}

/** One action of the user. */
export type Change = Apply | Delete;

export interface Scenario {
  /** In order. Their CustomResourceDefinitions are installed before the program starts. */
  changes: Change[];
  /** For objects that name none. Default: default. */
  namespace?: string | undefined;
  /** CEL expressions that must be true after every write. */
  invariants?: string[] | undefined;
  /** What does not count as a difference: "KIND[/NAME][:FIELD]". */
  exclude?: string[] | undefined;
  /** The built-in controllers that may run, as for kube-controller-manager's --controllers. Default: all. */
  controllers?: string[] | undefined;
  /** The kinds of fault that are not tried. */
  withoutFaults?: FaultKind[] | undefined;
}

/** A scenario for a program of the `drydock` library. */
export interface ProgramScenario extends Scenario {
  /** The program's TypeScript. */
  source: string;
  /** The ID of the assignment that it solves, whose further exports of the library it gets. */
  assignment?: string | undefined;
}

export const describeChange = (change: Change): string =>
  'apply' in change ? `apply ${change.source}` : `delete ${change.delete}`;
