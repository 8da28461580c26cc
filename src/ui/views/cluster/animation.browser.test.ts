import { flushSync, mount, unmount } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { stepsAlong } from './animation.ts';
import { Geometry, trackPath } from './geometry.svelte.ts';
import Signals from './Signals.svelte';

function boxInRoot() {
  const root = document.body.appendChild(document.createElement('div'));
  const box = root.appendChild(document.createElement('div'));
  root.style.cssText = 'position: fixed; inset: 0';
  box.style.cssText = 'width: 8px; height: 8px';
  onTestFinished(() => root.remove());
  return { root, box };
}

test('a dot follows its track around corners at constant speed, in few steps', () => {
  const steps = stepsAlong(
    trackPath([
      [10, 10],
      [10, 110],
      [310, 110],
    ]),
  );
  const { box } = boxInRoot();
  const animation = box.animate(steps, { duration: 400, fill: 'both' });
  animation.pause();
  const at = (time: number) => {
    animation.currentTime = time;
    const { x, y } = box.getBoundingClientRect();
    return [x, y].map((pixels) => Math.round(pixels / 10) * 10);
  };
  expect([0, 50, 100, 200, 400].map(at)).toEqual([
    [10, 10],
    [10, 60],
    [10, 110],
    [110, 110],
    [310, 110],
  ]);
  expect(steps.length).toBeLessThan(10);
});

function sendDot(): Element {
  const { box } = boxInRoot();
  const signals = [{ id: 1, from: 'a', to: 'b', tone: 'write' as const }];
  const shown = mount(Signals, { target: box, props: { signals, way: () => ({ d: 'M0 0L50 0', back: false }) } });
  onTestFinished(() => unmount(shown));
  flushSync();
  return box.firstElementChild as Element;
}

test('a finished dot is hidden, and no animation retains it in memory', async () => {
  const dot = sendDot();
  const seen = () => [dot.getAnimations().length, dot.getBoundingClientRect().width > 0];
  expect(seen()).toEqual([1, true]);
  await expect.poll(seen).toEqual([0, false]);
});

test('on two cores, dots that set out at different times move in the same frames', async () => {
  const cores = vi.spyOn(navigator, 'hardwareConcurrency', 'get').mockReturnValue(2);
  onTestFinished(() => cores.mockRestore());
  for (const wait of [0, 20, 70]) {
    await new Promise((resolve) => setTimeout(resolve, wait));
    const dot = sendDot();
    const animation = dot.getAnimations()[0] as Animation;
    expect(Math.round(Number(animation.startTime)) % 50).toBe(0);
    const [first, second, third] = [101, 149, 151].map((time) => {
      animation.currentTime = time;
      return dot.getBoundingClientRect().x;
    });
    expect(second).toBe(first);
    expect(third).toBeGreaterThan(second as number);
  }
});

test('a box is followed to the end of its movement, however late that begins', async () => {
  const { root, box } = boxInRoot();
  const geometry = new Geometry();
  geometry.root(root);
  geometry.follow(true);
  geometry.anchor('box')(box);
  await box.animate({ transform: 'translateX(300px)' }, { delay: 600, duration: 300, fill: 'both' }).finished;
  await expect.poll(() => geometry.boxes.get('box')?.x).toBe(300);
});
