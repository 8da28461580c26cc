export type * from '../../api/request-record.ts';
