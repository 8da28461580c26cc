import { defineScenarios } from './define.ts';

await defineScenarios(5);
