import { fromReducer } from "@quorate/machine";
import { fromXState } from "@quorate/xstate";
import { type PayloadAction, createSlice } from "@reduxjs/toolkit";
import { assign, createMachine } from "xstate";

// An XState machine and a Redux reducer, written as their libraries' documentation shows, with no knowledge of quorate.

const donut = createMachine({
  id: "donut",
  initial: "ingredients",
  context: { tasted: 0 },
  states: {
    ingredients: { on: { NEXT: "directions" } },
    directions: { after: { 1500: "fry" } },
    fry: { entry: assign({ tasted: ({ context }) => context.tasted + 1 }), after: { 300: "eat" } },
    eat: { type: "final" },
  },
});

export const todos = createSlice({
  name: "todos",
  initialState: [] as { id: number; text: string; completed: boolean }[],
  reducers: {
    todoAdded(state, action: PayloadAction<{ id: number; text: string }>) {
      state.push({ ...action.payload, completed: false });
    },
    todoToggled(state, action: PayloadAction<number>) {
      const todo = state.find(({ id }) => id === action.payload);
      if (todo) todo.completed = !todo.completed;
    },
  },
});

export const donutMachine = fromXState(donut);
export const todosMachine = fromReducer(todos.reducer, undefined, { name: todos.name });
