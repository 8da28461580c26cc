// The learner's name, as reactive state.

import { createSubscriber } from 'svelte/reactivity';
import { hasOtherLearners, isGuest, learnerSettings } from '../../cluster/storage/index.ts';

const subscribe = createSubscriber((notify) => learnerSettings.watch('name', notify));

export const learner = {
  /** '' until they give one. */
  get name(): string {
    subscribe();
    return learnerSettings.get('name') ?? '';
  },

  /** The only learner sees nothing about learners until they give a name. */
  get isKnown(): boolean {
    return this.name !== '' || isGuest() || hasOtherLearners;
  },

  /** Whether a name field suffices to tell who this is. */
  get mayJustBeNamed(): boolean {
    return this.name === '' && (isGuest() || !hasOtherLearners);
  },
};
