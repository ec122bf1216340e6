// Prints the public API of the client in the directory that is its argument. ReleasedClientsTest explains the lines.
package main

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	scope := load(os.Args[1]).Scope()
	for _, name := range scope.Names() {
		if !token.IsExported(name) {
			continue
		}
		fmt.Println(name)
		switch object := scope.Lookup(name).(type) {
		case *types.TypeName:
			printType(name, object.Type())
		case *types.Const:
			fmt.Println(name, "is the", object.Type(), object.Val().ExactString())
		default:
			fmt.Println(name, "has the type", object.Type())
		}
	}
}

func printType(name string, exported types.Type) {
	if fields, isStruct := exported.Underlying().(*types.Struct); isStruct {
		isAllPublic := true
		for i := 0; i < fields.NumFields(); i++ {
			if field := fields.Field(i); field.Exported() {
				fmt.Println(name+"."+field.Name(), "has the type", field.Type(), fields.Tag(i))
			} else {
				isAllPublic = false
			}
		}
		if isAllPublic && types.Comparable(exported) {
			fmt.Println(name, "is comparable")
		}
	} else {
		fmt.Println(name, "is a", exported.Underlying())
	}
	for _, receiver := range []types.Type{exported, types.NewPointer(exported)} {
		methods := types.NewMethodSet(receiver)
		for i := 0; i < methods.Len(); i++ {
			if method := methods.At(i).Obj(); method.Exported() {
				fmt.Println(receiver, "has the method", method.Name(), method.Type())
			}
		}
	}
}

func load(directory string) *types.Package {
	positions := token.NewFileSet()
	var files []*ast.File
	for _, name := range must(build.ImportDir(directory, 0)).GoFiles {
		file := must(parser.ParseFile(positions, filepath.Join(directory, name), nil, 0))
		ast.Inspect(file, func(node ast.Node) bool {
			if function, ok := node.(*ast.FuncType); ok {
				dropNames(function.Params)
				dropNames(function.Results)
			}
			return true
		})
		files = append(files, file)
	}
	checker := types.Config{Importer: standardOnly{importer.Default()}, IgnoreFuncBodies: true}
	return must(checker.Check("lockservice", positions, files, nil))
}

// standardOnly imports the client's internal packages as empty ones, because only function bodies use them.
type standardOnly struct{ types.Importer }

func (s standardOnly) Import(path string) (*types.Package, error) {
	if !strings.Contains(path, "/internal/") {
		return s.Importer.Import(path)
	}
	empty := types.NewPackage(path, filepath.Base(path))
	empty.MarkComplete()
	return empty, nil
}

// dropNames removes the names of parameters or results, because no caller depends on them.
func dropNames(list *ast.FieldList) {
	if list == nil {
		return
	}
	var unnamed []*ast.Field
	for _, field := range list.List {
		for i := 0; i == 0 || i < len(field.Names); i++ {
			unnamed = append(unnamed, &ast.Field{Type: field.Type})
		}
	}
	list.List = unnamed
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}
