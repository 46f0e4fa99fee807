import { render } from "preact";
import { App } from "./App.tsx";
import { applyPendingUrl } from "./ui/pending-url.ts";
import { restoreTheme } from "./ui/theme.ts";
import "./ui/theme.css";

restoreTheme();
const container = document.getElementById("page");
if (container !== null) void applyPendingUrl().then(() => render(<App />, container));
