/** Finds the calls in ovnha's own code that could pass an unknown option to a checked function. */
import type { CallExpression, Expression, NewExpression } from "typescript";
import { ts } from "../repository/compiler.ts";
import { allDescribed, type Described } from "./describe.ts";
import { calls, checker, packageOf } from "./program.ts";
import { alternativesOf, propertiesOf } from "./shapes.ts";

/** Whether the source shows all properties of the value. A variable can have more properties than its type. */
function isExplicit(node: Expression): boolean {
  if (ts.isParenthesizedExpression(node) || ts.isAsExpression(node)) return isExplicit(node.expression);
  if (ts.isConditionalExpression(node)) return isExplicit(node.whenTrue) && isExplicit(node.whenFalse);
  if (ts.isBinaryExpression(node)) return node.operatorToken.getText() === "&&" && isExplicit(node.right);
  if (!ts.isObjectLiteralExpression(node)) return node.getText() === "undefined";
  return node.properties.filter(ts.isSpreadAssignment).every(({ expression }) => isExplicit(expression));
}

function checkedCallee(call: CallExpression | NewExpression): Described | undefined {
  const { expression } = call;
  if (ts.isNewExpression(call)) return allDescribed.find(({ name }) => name === `new ${expression.getText()}`);
  if (ts.isIdentifier(expression)) {
    const symbol = checker.getSymbolAtLocation(expression);
    const target = symbol && symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : undefined;
    const isChecked = target?.valueDeclaration?.getSourceFile().fileName.includes("/src/checked/");
    return isChecked ? allDescribed.find(({ key }) => key === target?.name) : undefined;
  }
  if (!ts.isPropertyAccessExpression(expression)) return undefined;
  const candidates = allDescribed.filter(
    ({ name, parameters }) => name === expression.name.text && parameters.some(({ options }) => options),
  );
  if (candidates.length === 0) return undefined;
  const [signature] = checker.getTypeAtLocation(expression).getNonNullableType().getCallSignatures();
  return signature && candidates.find(({ declarations }) => declarations.includes(signature.getDeclaration()));
}

/** Returns the arguments that need `forwarded`. */
export function findWideOptions(): Expression[] {
  return calls.flatMap((call) => {
    const parameters = checkedCallee(call)?.parameters ?? [];
    return (call.arguments ?? ([] as Expression[])).filter((argument, index) => {
      const options = parameters[index]?.options;
      if (options === undefined || argument.getText().startsWith("forwarded(")) return false;
      const type = checker.getTypeAtLocation(argument);
      if (
        alternativesOf(type)
          .flatMap(propertiesOf)
          .some(({ name }) => !(name in options))
      )
        return true;
      // An example is written as a user would write it.
      if (packageOf(call) === "..") return false;
      // The bundled command imports no wrappers, and the parser of site files rejects unknown keys.
      const isTypeEnough =
        (packageOf(call) === "cli" && !ts.isNewExpression(call)) || (type.aliasSymbol ?? type.symbol)?.name === "Site";
      // A method that passes its options to a sibling with the same options causes no second warning.
      if (/^(this\.call|super\.insert)$/.test(call.expression.getText())) return false;
      return !isTypeEnough && !isExplicit(argument);
    });
  });
}
