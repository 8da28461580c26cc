// A resource's Table columns: the CRD's printer columns, or those of the built-in kind.

import { type Columns, columnsFor } from '../../api/tables/index.ts';
import type { ResourceInfo } from '../registry/resource.ts';

export const columnsOf = (resource: ResourceInfo): Columns => resource.columns ?? columnsFor(resource.type);
