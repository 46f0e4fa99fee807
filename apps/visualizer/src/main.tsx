import { render } from "preact";
import { App } from "./App.tsx";
import { restoreTheme } from "./ui/theme.ts";
import "./ui/theme.css";

restoreTheme();
const container = document.getElementById("page");
if (container !== null) render(<App />, container);
