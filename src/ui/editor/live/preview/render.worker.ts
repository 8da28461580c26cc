import * as Comlink from 'comlink';
import { render } from './render.ts';

const api = { render, ready() {} };
export type RenderApi = typeof api;

Comlink.expose(api);
