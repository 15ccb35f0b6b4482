//! Announces what each statement may read and set, so that a claim knows which warnings it may rest on.
//! `src/library/core/doubt/provenance.rs` explains the words, and follows the warnings while the code runs.

use super::bindings::{Binding, bound};
use super::flow::Flow;
use super::instrument::{Edits, is_evaluated_by_compiler};
use super::reach::{SHARES, reach};
use super::source::{BEFORE, parse};
use crate::tokens::Blank as _;
use ra_ap_syntax::SyntaxKind as Kind;
use ra_ap_syntax::ast::{self, AstNode, HasAttrs};
use ra_ap_syntax::{NodeOrToken, SyntaxNode, SyntaxToken, TextRange};
use std::collections::BTreeSet;

const RUNTIME: &str = "::pillars::cell::provenance";

/// The functions that fail on a warning.
pub const CLAIMS: [&str; 3] = ["arithmetic", "claim", "exercise"];

/// Methods that take no `&mut self` in the standard library or in ours. Any other may change its receiver.
pub const READING: [&str; 9] =
    ["at", "clone", "fuzz", "iter", "len", "model_check", "simulate", "table", "theory"];

const FORMATTING: [&str; 7] =
    ["assert", "assert_eq", "eprint", "eprintln", "format", "print", "println"];

/// What a statement announces.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Provenance(BTreeSet<String>);

impl Provenance {
    /// Describes the statement `node`. Its blocks that announce their own statements are left to those.
    pub fn of(node: &SyntaxNode) -> Self {
        let ranges = |is_wanted: fn(&SyntaxNode) -> bool| -> Vec<TextRange> {
            let found = node.descendants().filter(|it| it != node && is_wanted(it));
            found.map(|it| it.text_range()).collect()
        };
        let (inner, accepted) = (ranges(is_inline), ranges(is_accepted));
        let is_in = |all: &[TextRange], it: &SyntaxToken| {
            all.iter().any(|range| range.contains_range(it.text_range()))
        };
        let is_own = |token: &SyntaxToken| !is_in(&inner, token);
        let all: Vec<SyntaxToken> = tokens(node).collect();
        let jumps = all.iter().any(is_jump);

        // After `x = ..;` nothing is left of the old value.
        let replaced = replaced(node).filter(|_| !jumps);
        let is_read = |token: &SyntaxToken| is_own(token) && replaced.as_ref() != Some(token);
        let reads = Flow::of_tokens(node, &|it| is_read(it) && !is_in(&accepted, it)).reads;
        let mut words = BTreeSet::from_iter(replaced.iter().map(|it| format!("={it}")));
        let taken = Flow::of_tokens(node, &|it| is_read(it) && is_in(&accepted, it)).reads;
        words.extend(taken.difference(&reads).map(|name| format!("?{name}")));
        words.extend(reads);

        let outer = Flow::of(node).reads;
        for token in all.iter().filter(|it| outer.contains(it.text()) && may_be_variable(it)) {
            words.extend(match (is_own(token), change_by(token)) {
                (false, _) => Some(format!("~{token}")),
                (true, change) => change.filter(|_| is_read(token)),
            });
        }

        let own: Vec<&str> = all.iter().filter(|it| is_own(it)).map(SyntaxToken::text).collect();
        words.extend(reach(&own).into_iter().map(str::to_owned));
        words.extend(node.descendants().any(borrows_temporary).then(|| SHARES.to_owned()));
        words.extend(jumps.then(|| "#jumps".to_owned()));
        Self(words)
    }

    /// The call that precedes the statement, which makes these bindings.
    pub fn announcement(&self, binds: &[Binding]) -> String {
        let binds = binds.iter().map(|it| binding(&it.name, it.mutable));
        format!("{RUNTIME}::statement({:?});", spaced(self.0.iter().cloned().chain(binds)))
    }

    /// Adds a further part of the statement.
    pub(crate) fn extend(&mut self, part: Self) {
        self.0.extend(part.0);
    }
}

/// The bindings of a statement as a warning sees them: a variable without a value is changed when it gets one.
pub fn settable(binds: &[Binding], is_declaration: bool) -> Vec<Binding> {
    binds.iter().map(|it| Binding { mutable: it.mutable || is_declaration, ..it.clone() }).collect()
}

/// Makes a block announce its statements, if it contains a claim. The engine announces those of the cell itself.
pub(crate) fn announce(node: &SyntaxNode, edits: &mut Edits) {
    let Some(block) = ast::StmtList::cast(node.clone()).filter(|_| is_announcing(node)) else {
        return;
    };
    let Some(brace) = block.l_curly_token() else { return };

    let scope = if is_inline(node) { "Block" } else { "Function" };
    let given = spaced(given_to(node).into_iter());
    let enter =
        format!("let __provenance = {RUNTIME}::enter({RUNTIME}::Scope::{scope}, {given:?});");
    edits.behind(brace.text_range().end(), &enter);
    announce_statements(node, edits);
}

/// The same code, in which the statements and the blocks with claims announce themselves.
pub fn announced(code: &str) -> String {
    let (text, parsed) = parse(code);
    let mut edits = Edits::default();
    for node in parsed.syntax_node().descendants() {
        match node.kind() == Kind::STMT_LIST && is_cell(&node) {
            true => announce_statements(&node, &mut edits),
            false => announce(&node, &mut edits),
        }
    }
    edits.apply(&text, BEFORE.len()..BEFORE.len() + code.len(), &[])
}

fn announce_statements(node: &SyntaxNode, edits: &mut Edits) {
    let runs = |it: &SyntaxNode| ast::Expr::can_cast(it.kind()) || !ast::Item::can_cast(it.kind());
    // An import or a static in the block may give any of its statements a way to shared state.
    let items = node.children().filter(|it| !runs(it) && !is_cell(node));
    let of_items: Vec<Provenance> = items.map(|it| of_item(&it)).collect();

    for statement in node.children().filter(|it| !it.kind().is_blank()).filter(runs) {
        let binds = ast::LetStmt::cast(statement.clone()).map(|it| {
            let binds = Vec::from_iter(bound(&it).into_iter().map(|it| it.binding));
            settable(&binds, it.initializer().is_none())
        });
        let mut provenance = Provenance::of(&statement);
        of_items.iter().for_each(|it| provenance.extend(it.clone()));
        if ast::Expr::can_cast(statement.kind()) && !is_without_value(node) {
            provenance.0.insert("#value".to_owned());
        }
        let call = provenance.announcement(&binds.unwrap_or_default());
        edits.before(statement.text_range().start(), &call);
    }
}

/// What an item inside a block adds to each statement there.
fn of_item(item: &SyntaxNode) -> Provenance {
    let mut words = Provenance::of(item).0;
    words.retain(|word| word != "#jumps");
    words.extend(tokens(item).any(|it| it.text() == "static").then(|| "#statics".to_owned()));
    Provenance(words)
}

/// Whether this is a block below the cell's top level that contains a claim, or the body of a test.
fn is_announcing(node: &SyntaxNode) -> bool {
    let Some(block) = node.parent().and_then(ast::BlockExpr::cast) else { return false };
    if node.kind() != Kind::STMT_LIST || is_cell(node) {
        return false;
    }

    let is_claim = |it: SyntaxToken| {
        CLAIMS.contains(&it.text()) && it.next_token().is_some_and(|it| it.kind() == Kind::L_PAREN)
    };
    let is_test = |it: ast::Fn| it.attrs().any(|it| it.to_string() == "#[test]");
    let function = block.syntax().parent().and_then(ast::Fn::cast);
    // Frames must end in the reverse order of their beginning, which tasks that take turns would break.
    (function.is_some_and(is_test) || tokens(node).any(is_claim))
        && tokens(node).all(|it| it.kind() != Kind::AWAIT_KW)
        && !node.children().any(|it| it.kind() == Kind::ATTR)
        && !is_evaluated_by_compiler(node)
}

fn is_cell(block: &SyntaxNode) -> bool {
    block.ancestors().nth(3).is_some_and(|it| it.kind() == Kind::SOURCE_FILE)
}

/// Whether this is an announcing block that runs during an announced statement, and whose variables are all announced.
fn is_inline(node: &SyntaxNode) -> bool {
    let is_barrier = |it: &SyntaxNode| match it.kind() {
        Kind::CLOSURE_EXPR => !it.parent().is_some_and(|list| is_argument_of(&list, "claims")),
        Kind::BLOCK_EXPR => it.children_with_tokens().any(|it| it.kind() == Kind::ASYNC_KW),
        kind => [Kind::STMT_LIST, Kind::FN].contains(&kind),
    };
    let around = || node.ancestors().skip(1).find(is_barrier);
    node.kind() == Kind::STMT_LIST
        && is_announcing(node)
        && around()
            .is_some_and(|it| it.kind() == Kind::STMT_LIST && (is_cell(&it) || is_announcing(&it)))
}

/// Whether this is the body of a loop or of `claims`, whose last expression goes nowhere.
fn is_without_value(block: &SyntaxNode) -> bool {
    let owners = [Kind::FOR_EXPR, Kind::WHILE_EXPR, Kind::LOOP_EXPR, Kind::CLOSURE_EXPR];
    let is_body = |it: SyntaxNode| {
        it.next_sibling().is_none() && it.parent().is_some_and(|it| owners.contains(&it.kind()))
    };
    is_inline(block) && block.parent().is_some_and(is_body)
}

/// Whether these are the arguments of `with_doubts`, whose warnings the user accepts.
fn is_accepted(node: &SyntaxNode) -> bool {
    is_argument_of(node, "with_doubts")
}

fn is_argument_of(list: &SyntaxNode, function: &str) -> bool {
    let callee = || ast::CallExpr::cast(list.parent()?)?.expr();
    list.kind() == Kind::ARG_LIST
        && callee().is_some_and(|it| it.to_string().rsplit("::").next() == Some(function))
}

/// The words that bind what a block gets from around it.
fn given_to(block: &SyntaxNode) -> Vec<String> {
    let function = block.ancestors().nth(2).and_then(ast::Fn::cast);
    if let Some(parameters) = function.and_then(|it| it.param_list()) {
        let of_parameter = |parameter: SyntaxNode| {
            let is_mut = tokens(&parameter).any(|it| it.kind() == Kind::MUT_KW);
            let names = parameter.descendants().filter_map(ast::Name::cast);
            names.map(move |name| binding(&name.to_string(), is_mut))
        };
        return parameters.syntax().children().flat_map(of_parameter).collect();
    }

    // The type of what a pattern binds is not known, so it may be a mutable reference.
    let is_statement = |it: &SyntaxNode| it.parent().is_some_and(|it| it.kind() == Kind::STMT_LIST);
    let is_inside = |token: &SyntaxToken| block.text_range().contains_range(token.text_range());
    let statement = block.ancestors().find(is_statement);
    let outer = statement.map(|it| Flow::of_tokens(&it, &is_inside).reads).unwrap_or_default();
    let (free, is_inline) = (Flow::of(block).reads, is_inline(block));

    // A closure may be called anywhere, so what it captures comes from its caller too.
    let is_changed = |name: &String| {
        let is_callee = |it: &SyntaxToken| it.next_token().is_some_and(|it| it.text() == "(");
        let mut uses = tokens(block).filter(|it| it.text() == name && may_be_variable(it));
        !name.starts_with(char::is_uppercase)
            && uses.any(|it| !is_callee(&it) && change_by(&it).is_some_and(|it| !it.contains('.')))
    };
    let given = free.iter().filter(|name| !is_inline || !outer.contains(*name));
    given.map(|name| binding(name, !outer.contains(name) || is_changed(name))).collect()
}

/// The variable to all of which this statement assigns.
fn replaced(statement: &SyntaxNode) -> Option<SyntaxToken> {
    let ast::Expr::BinExpr(assignment) = ast::ExprStmt::cast(statement.clone())?.expr()? else {
        return None;
    };
    let is_plain = assignment.op_kind() == Some(ast::BinaryOp::Assignment { op: None });
    let variable = assignment.lhs().filter(|it| is_plain && tokens(it.syntax()).count() == 1)?;
    variable.syntax().first_token().filter(|it| Some(it) == statement.first_token().as_ref())
}

/// The word for a use of a variable, unless that use certainly cannot change it.
fn change_by(name: &SyntaxToken) -> Option<String> {
    let path = name.parent_ancestors().nth(3).filter(|it| it.kind() == Kind::PATH_EXPR);
    let Some(mut place) = path else { return (!is_formatted(name)).then(|| format!("&{name}")) };
    while let Some(whole) = place.parent().filter(|it| is_projection(it, &place)) {
        place = whole;
    }

    let user = place.parent()?;
    let is_moved = match user.kind() {
        Kind::METHOD_CALL_EXPR => {
            let method = ast::MethodCallExpr::cast(user)?.name_ref()?.to_string();
            let is_reading = READING.contains(&method.as_str());
            return Some(if is_reading { format!("&{name}.{method}") } else { format!("&{name}") });
        }
        Kind::REF_EXPR if ast::RefExpr::cast(user.clone())?.mut_token().is_none() => return None,
        Kind::ARG_LIST | Kind::ARRAY_EXPR | Kind::RECORD_EXPR_FIELD | Kind::TUPLE_EXPR => true,
        Kind::BIN_EXPR | Kind::CAST_EXPR | Kind::INDEX_EXPR | Kind::RANGE_EXPR => true,
        Kind::FOR_EXPR | Kind::IF_EXPR | Kind::STMT_LIST => true,
        Kind::LET_STMT => tokens(&user).all(|it| it.kind() != Kind::REF_KW),
        _ => false,
    };
    let is_assigned = place.ancestors().filter_map(ast::BinExpr::cast).any(|it| {
        let is_target = |it: ast::Expr| it.syntax().text_range().contains_range(name.text_range());
        matches!(it.op_kind(), Some(ast::BinaryOp::Assignment { .. }))
            && it.lhs().is_some_and(is_target)
    });
    // A variable that holds a mutable reference is in a group with its target, so moving it needs no word.
    (!is_moved || is_assigned || is_reborrow(name)).then(|| format!("&{name}"))
}

/// Whether a name, or a field of it, is a whole argument of a standard macro that only reads its arguments.
fn is_formatted(name: &SyntaxToken) -> bool {
    let call = name.parent().and_then(|it| ast::MacroCall::cast(it.parent()?)?.path());
    let is_standard = call.is_some_and(|it| FORMATTING.contains(&it.to_string().as_str()));
    let before = neighbours(name, SyntaxToken::prev_token).next().map(|it| it.kind());
    let is_field = |it: &SyntaxToken| [Kind::DOT, Kind::IDENT].contains(&it.kind());
    let after = neighbours(name, SyntaxToken::next_token).find(|it| !is_field(it));
    is_standard
        && matches!(before, Some(Kind::COMMA | Kind::L_PAREN))
        && after.is_some_and(|it| [Kind::COMMA, Kind::R_PAREN].contains(&it.kind()))
}

/// Whether this may be a parameter or a pattern's binding that is a mutable reference, and has no group to show it.
fn is_reborrow(name: &SyntaxToken) -> bool {
    let lists = name.parent_ancestors().flat_map(|it| it.children());
    let parameters = lists.filter(|it| it.kind() == Kind::PARAM_LIST).flat_map(|it| it.children());
    parameters.into_iter().any(|parameter| {
        let has = |text: &str| tokens(&parameter).any(|it| it.text() == text);
        has(name.text()) && has("mut")
    })
}

/// Whether `whole` is a field, an element or the target of `part`.
fn is_projection(whole: &SyntaxNode, part: &SyntaxNode) -> bool {
    let kinds = [Kind::FIELD_EXPR, Kind::INDEX_EXPR, Kind::PAREN_EXPR, Kind::PREFIX_EXPR];
    kinds.contains(&whole.kind()) && whole.first_child().as_ref() == Some(part)
}

/// Whether this is a `&mut` of a temporary that may outlive its statement.
fn borrows_temporary(node: SyntaxNode) -> bool {
    let is_argument = node.parent().is_some_and(|it| it.kind() == Kind::ARG_LIST);
    ast::RefExpr::cast(node).is_some_and(|it| it.mut_token().is_some() && !is_argument)
}

fn is_jump(token: &SyntaxToken) -> bool {
    [Kind::BREAK_KW, Kind::CONTINUE_KW, Kind::RETURN_KW, Kind::QUESTION].contains(&token.kind())
}

/// Whether a name is neither a member, nor a macro, nor a part of a path. Inside a macro call, `..` is two tokens.
fn may_be_variable(name: &SyntaxToken) -> bool {
    let mut before = neighbours(name, SyntaxToken::prev_token).map(|it| it.kind());
    let (last, other) = (before.next(), before.next());
    let next = name.next_token().map(|it| it.kind());
    (last != Some(Kind::DOT) || other == Some(Kind::DOT))
        && last != Some(Kind::COLON2)
        && !matches!(next, Some(Kind::COLON2 | Kind::BANG))
}

fn neighbours(
    token: &SyntaxToken,
    step: fn(&SyntaxToken) -> Option<SyntaxToken>,
) -> impl Iterator<Item = SyntaxToken> + use<> {
    std::iter::successors(step(token), step).filter(|it| !it.kind().is_blank())
}

fn tokens(node: &SyntaxNode) -> impl Iterator<Item = SyntaxToken> + use<> {
    let all = node.descendants_with_tokens().filter_map(NodeOrToken::into_token);
    all.filter(|it| !it.kind().is_blank())
}

fn binding(name: &str, is_mut: bool) -> String {
    format!("+{}{name}", if is_mut { "&" } else { "" })
}

fn spaced(words: impl Iterator<Item = String>) -> String {
    words.collect::<Vec<_>>().join(" ")
}
