// The table of validation rules that each area provides, by schema type.

import type { FieldErrorList } from '../field-error.ts';

interface Rules {
  /** Validates the object itself. */
  create?: (object: never) => FieldErrorList;
  /** Validates an update of the main resource, in addition to `create`. */
  update?: (object: never, old: never) => FieldErrorList;
  /** Updates skip `create`, because an existing object need not satisfy the rules for a new one. */
  changesOnly?: true;
  /** Validates an update of the status subresource. */
  status?: (object: never, old: never) => FieldErrorList;
}

export type RulesByType = Record<string, Rules>;
