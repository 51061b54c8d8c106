/** The same property with more sites. */
import "./never-erases.test.ts";
