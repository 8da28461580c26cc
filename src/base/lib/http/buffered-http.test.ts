import { describe, expect, test } from 'vitest';
import { BufferedRequest, bufferedResponse, contentOf, headerPairsOf, headersOf, setHeader } from './buffered-http.ts';

describe('a buffered response', () => {
  const make = () =>
    bufferedResponse('{"a":"é"}', { status: 201, headers: { 'content-type': 'application/json', 'x-a': 'b' } });

  test('reads like a native Response', async () => {
    const response = make();
    expect(response).toBeInstanceOf(Response);
    expect(response.status).toBe(201);
    expect(response.ok).toBe(true);
    expect(response.headers.get('content-length')).toBe('10');
    expect(await response.text()).toBe('{"a":"é"}');
    expect(await make().json()).toEqual({ a: 'é' });
    expect(new Uint8Array(await make().arrayBuffer())).toEqual(contentOf(make()));
    expect(await new Response(make().body).text()).toBe('{"a":"é"}');
    expect(await make().clone().text()).toBe('{"a":"é"}');
    expect(contentOf(new Response('x'))).toBeUndefined();
  });

  test('keeps headers set before and after its Headers object is created', () => {
    const response = make();
    setHeader(response, 'x-b', 'c');
    expect(headersOf(response)).toMatchObject({ 'x-a': 'b', 'x-b': 'c', 'content-length': '10' });
    response.headers.append('warning', '299 - "one"');
    response.headers.append('warning', '299 - "two"');
    setHeader(response, 'x-c', 'd');
    expect(headersOf(response)).toMatchObject({
      'x-b': 'c',
      'x-c': 'd',
      warning: ['299 - "one"', '299 - "two"'],
    });
    expect(headerPairsOf(response)).toContainEqual(['warning', '299 - "one", 299 - "two"']);
    expect(headerPairsOf(make())).toContainEqual(['x-a', 'b']);
  });

  test('preserves the status text', () => {
    const response = bufferedResponse('', { status: 404, statusText: 'Not Found', headers: {} });
    expect(response.statusText).toBe('Not Found');
    expect(response.clone().statusText).toBe('Not Found');
    expect(make().statusText).toBe('');
  });
});

describe('a buffered request', () => {
  const content = new TextEncoder().encode('{"a":1}');
  const make = () =>
    new BufferedRequest('http://h/p', { method: 'POST', headers: new Headers({ a: 'b' }), content }).asRequest;

  test('reads like a native Request', async () => {
    expect(await make().text()).toBe('{"a":1}');
    expect(await make().json()).toEqual({ a: 1 });
    expect(await new Response(make().body).text()).toBe('{"a":1}');
    expect(make().headers.get('a')).toBe('b');
    const pairs = new BufferedRequest('http://h/', { method: 'GET', headers: [['A', 'b']], content: '' });
    expect(pairs.headers.get('a')).toBe('b');
    expect(
      new BufferedRequest('http://h/', { method: 'GET', headers: new Headers(), content: new Uint8Array() }).body,
    ).toBe(null);
  });

  test('aborts its signal, whether that is created before or after the disconnect', () => {
    const early = new BufferedRequest('http://h/', { method: 'GET', headers: new Headers(), content });
    early.abort(new Error('gone'));
    expect(early.signal.aborted).toBe(true);
    const late = new BufferedRequest('http://h/', { method: 'GET', headers: new Headers(), content });
    const { signal } = late;
    expect(signal.aborted).toBe(false);
    late.abort(new Error('gone'));
    expect(signal.aborted).toBe(true);
  });
});
